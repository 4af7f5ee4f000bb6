using System.Runtime.InteropServices;
using System.Text;
using Wetware.Core.Files;

namespace Wetware.Cli.ConsoleIO;

/// <summary>
/// Writes to standard output or error, and ends this process on a broken pipe, like SIGPIPE. The stream of the console hides a broken pipe,
/// so a program whose output is piped into <c>head</c> would never end. A pipe or a file gets the bytes as they are. A terminal gets them as
/// text, through <see cref="TerminalWriter.Filter"/>.
/// </summary>
/// <param name="isError">Whether it writes to standard error.</param>
/// <param name="isTrusted">Whether the bytes are those of a program that the user runs, which may control the terminal.</param>
internal sealed class ProgramOutput(bool isError = false, bool isTrusted = false) : SequentialStream(FileAccess.Write)
{
    private const int BrokenPipe = 32;
    public const int BrokenPipeExit = 141;

    private static readonly ProgramOutput s_output = new();
    private static readonly byte[] s_lineEnd = Encoding.UTF8.GetBytes(Environment.NewLine);

    /// <summary>Decodes the bytes for a terminal, where a character can span two writes. Null for a pipe or a file.</summary>
    private readonly Decoder? _decoder =
        isTrusted || (isError ? Console.IsErrorRedirected : Console.IsOutputRedirected) ? null : Encoding.UTF8.GetDecoder();

    private Stream Fallback => field ??= isError ? Console.OpenStandardError() : Console.OpenStandardOutput();

    /// <summary>Prints a line, and ends the process if the pipe has no reader. For commands that run until they are stopped.</summary>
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
        if (_decoder is not null)
        {
            var text = new char[Encoding.UTF8.GetMaxCharCount(buffer.Length)];
            buffer = Encoding.UTF8.GetBytes(TerminalWriter.Filter(text.AsSpan(0, _decoder.GetChars(buffer, text, flush: false))));
        }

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
                // For other errors, write through the console's stream, which reports them.
                Fallback.Write(buffer);
                break;
            }

            buffer = buffer[written..];
        }

        return true;
    }
}
