using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Wetware.Core.Files;

namespace Wetware.Cli.ConsoleIO;

/// <summary>
/// Standard error for a node, which tolerates a reader that has stopped reading. With such a reader, the stream of <see cref="Console"/>
/// would block for ever, holding a lock that standard output needs too. This stream waits without a lock, and after
/// <see cref="StopWaiting"/> drops what the pipe has no room for.
/// </summary>
[UnsupportedOSPlatform("windows")]
internal sealed class StandardErrorStream() : SequentialStream(FileAccess.Write)
{
    /// <summary>PIPE_BUF: the number of bytes that a pipe which is ready for writing accepts without blocking.</summary>
    private static readonly int s_chunkBytes = OperatingSystem.IsLinux() ? 4096 : 512;

    private const int PollMilliseconds = 250;

    private volatile bool _isStopping;
    private bool _isStuck;

    /// <summary>Makes writes drop their data instead of waiting for a full pipe. Called when the process is about to end.</summary>
    public void StopWaiting() => _isStopping = true;

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        while (!buffer.IsEmpty && WaitForRoom())
        {
            var written = UnixConsole.Write(isError: true, buffer[..Math.Min(buffer.Length, s_chunkBytes)]);
            if (written < 0 && !UnixConsole.IsTransient(Marshal.GetLastPInvokeError()))
            {
                // The terminal or the reader is gone, or the disk is full. There is no other place to report that.
                return;
            }

            buffer = buffer[Math.Max(written, 0)..];
        }
    }

    private bool WaitForRoom()
    {
        do
        {
            _isStuck = !UnixConsole.WaitUntilWritable(isError: true, _isStopping && _isStuck ? 0 : PollMilliseconds);
        } while (_isStuck && !_isStopping);

        return !_isStuck;
    }
}
