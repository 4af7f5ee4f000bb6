using System.Runtime.InteropServices;

namespace Wetware.Cli;

/// <summary>
/// Standard output or error for a program. The stream of the console hides a broken pipe, so a program before <c>| head</c> would never
/// end. Here it ends this process, like SIGPIPE.
/// </summary>
internal sealed partial class ProgramOutput(bool isError = false) : Stream
{
    private const int BrokenPipe = 32;
    private const int BrokenPipeExit = 141;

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

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        var written = OperatingSystem.IsWindows() ? 0 : (int)WriteFile(isError ? 2 : 1, buffer, buffer.Length);
        if (written < 0 && Marshal.GetLastPInvokeError() == BrokenPipe)
        {
            Environment.Exit(BrokenPipeExit);
        }

        if (written < buffer.Length)
        {
            // The console repeats, waits and reports errors.
            Fallback.Write(buffer[Math.Max(written, 0)..]);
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

    [LibraryImport("libc", EntryPoint = "write", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial nint WriteFile(int file, ReadOnlySpan<byte> bytes, nint count);
}
