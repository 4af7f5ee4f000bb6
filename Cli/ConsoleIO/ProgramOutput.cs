using System.Runtime.InteropServices;
using System.Text;

namespace Wetware.Cli.ConsoleIO;

/// <summary>
/// Standard output or error for a program. The stream of the console hides a broken pipe, so a program before <c>| head</c> would never
/// end. Here it ends this process, like SIGPIPE.
/// </summary>
internal sealed partial class ProgramOutput(bool isError = false) : Stream
{
    private const int BrokenPipe = 32;
    private const int BrokenPipeExit = 141;

    private static readonly ProgramOutput s_output = new();
    private static readonly byte[] s_lineEnd = Encoding.UTF8.GetBytes(Environment.NewLine);

    public override bool CanRead => false;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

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

    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    public override void Flush()
    {
        // Nothing is buffered.
    }

    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    private static bool IsBrokenPipe(int error) => OperatingSystem.IsWindows() ? WindowsConsole.IsBrokenPipe(error) : error == BrokenPipe;

    private bool TryWrite(ReadOnlySpan<byte> buffer)
    {
        using var blocking = Interruption.Blocking();
        while (!buffer.IsEmpty)
        {
            var written = OperatingSystem.IsWindows()
                ? WindowsConsole.Write(isError, buffer)
                : (int)WriteFile(isError ? 2 : 1, buffer, buffer.Length);
            if (written < 0 && IsBrokenPipe(Marshal.GetLastPInvokeError()))
            {
                return false;
            }

            if (written <= 0)
            {
                // The console repeats, waits and reports errors.
                Fallback.Write(buffer);
                break;
            }

            buffer = buffer[written..];
        }

        return true;
    }

    [LibraryImport("libc", EntryPoint = "write", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial nint WriteFile(int file, ReadOnlySpan<byte> bytes, nint count);
}
