using System.Runtime.InteropServices;
using System.Text;
using Wetware.Core.Files;

namespace Wetware.Cli.ConsoleIO;

/// <summary>
/// Standard output or error for a program. The stream of the console hides a broken pipe, so a program before <c>| head</c> would never
/// end. Here it ends this process, like SIGPIPE.
/// </summary>
internal sealed class ProgramOutput(bool isError = false) : SequentialStream(FileAccess.Write)
{
    private const int BrokenPipe = 32;
    public const int BrokenPipeExit = 141;

    private static readonly ProgramOutput s_output = new();
    private static readonly byte[] s_lineEnd = Encoding.UTF8.GetBytes(Environment.NewLine);

    private Stream Fallback => field ??= isError ? Console.OpenStandardError() : Console.OpenStandardOutput();

    /// <summary>Prints a line of a command that has no end of its own.</summary>
    public static void WriteLine(string line) => WriteLine(Encoding.UTF8.GetBytes(line));

    /// <summary>Prints bytes as they are, and ends the line.</summary>
    public static void WriteLine(ReadOnlySpan<byte> line) => s_output.Write([.. line, .. s_lineEnd]);

    /// <summary>Prints a line. Returns false if the pipe has no reader any more.</summary>
    public static bool TryWriteLine(ReadOnlySpan<byte> line) => s_output.TryWrite([.. line, .. s_lineEnd]);

    /// <summary>Prints bytes as they are. Returns false if the pipe has no reader any more.</summary>
    public static bool TryWriteRaw(ReadOnlySpan<byte> bytes) => s_output.TryWrite(bytes);

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        if (!TryWrite(buffer))
        {
            Environment.Exit(BrokenPipeExit);
        }
    }

    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private static bool IsBrokenPipe(int error) => OperatingSystem.IsWindows() ? WindowsConsole.IsBrokenPipe(error) : error == BrokenPipe;

    private bool TryWrite(ReadOnlySpan<byte> buffer)
    {
        using var blocking = Interruption.Blocking();
        while (!buffer.IsEmpty)
        {
            var written = OperatingSystem.IsWindows() ? WindowsConsole.Write(isError, buffer) : UnixConsole.Write(isError, buffer);
            if (written < 0 && IsBrokenPipe(Marshal.GetLastPInvokeError()))
            {
                return false;
            }

            if (written < 0 && !OperatingSystem.IsWindows() && UnixConsole.IsTransient(Marshal.GetLastPInvokeError()))
            {
                _ = UnixConsole.WaitUntilWritable(isError, Timeout.Infinite);
                continue;
            }

            if (written <= 0)
            {
                // The console reports other errors.
                Fallback.Write(buffer);
                break;
            }

            buffer = buffer[written..];
        }

        return true;
    }
}
