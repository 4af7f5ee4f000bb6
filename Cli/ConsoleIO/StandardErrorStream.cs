using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace Wetware.Cli.ConsoleIO;

/// <summary>
/// Standard error for a node, whose reader can be stuck. The stream of <see cref="Console"/> would then hold the lock that standard output
/// needs too, and would never return. This one waits without a lock, and after <see cref="StopWaiting"/> it drops what does not fit.
/// </summary>
[UnsupportedOSPlatform("windows")]
internal sealed partial class StandardErrorStream : Stream
{
    private const int Descriptor = 2;

    /// <summary>A pipe that is ready for writing takes this much without blocking: PIPE_BUF.</summary>
    private static readonly int s_chunkBytes = OperatingSystem.IsLinux() ? 4096 : 512;

    private const int PollMilliseconds = 250;

    // POLLOUT, EINTR, and EAGAIN of Linux and macOS.
    private const short Writable = 4;
    private const int Interrupted = 4;
    private const int AgainLinux = 11;
    private const int AgainMac = 35;

    private volatile bool _isStopping;
    private bool _isStuck;

    public override bool CanRead => false;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    /// <summary>Called when the process is about to end.</summary>
    public void StopWaiting() => _isStopping = true;

    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        while (!buffer.IsEmpty && WaitForRoom())
        {
            var written = NativeWrite(Descriptor, buffer, Math.Min(buffer.Length, s_chunkBytes));
            if (written < 0 && Marshal.GetLastPInvokeError() is not (Interrupted or AgainLinux or AgainMac))
            {
                // The terminal or the reader is gone, or the disk is full. There is no other place to report that.
                return;
            }

            buffer = buffer[(int)Math.Max(written, 0)..];
        }
    }

    public override void Flush() { }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    private bool WaitForRoom()
    {
        do
        {
            var request = new PollRequest(Descriptor, Writable, 0);
            var ready = Poll(ref request, 1, _isStopping && _isStuck ? 0 : PollMilliseconds);
            if (ready < 0 && Marshal.GetLastPInvokeError() == Interrupted)
            {
                continue;
            }

            _isStuck = ready == 0;
            if (!_isStuck)
            {
                return true;
            }
        } while (!(_isStopping && _isStuck));

        return false;
    }

    [LibraryImport("libc", EntryPoint = "write", SetLastError = true)]
    private static partial nint NativeWrite(int descriptor, ReadOnlySpan<byte> bytes, nint count);

    [LibraryImport("libc", EntryPoint = "poll", SetLastError = true)]
    private static partial int Poll(ref PollRequest request, nuint count, int milliseconds);

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct PollRequest(int File, short Events, short Returned);
}
