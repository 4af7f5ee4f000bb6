using System.Net.WebSockets;
using System.Runtime.CompilerServices;
using Wetware.Core.Files;

namespace Wetware.Rpc.Transport;

/// <summary>
/// Sends each frame (one encoded RPC message) as exactly one binary WebSocket message. The C++ implementation fails on a message with a
/// partial frame, and ignores a second frame in a message.
/// </summary>
/// <param name="socket">The WebSocket. This stream does not dispose it.</param>
internal sealed class WebSocketOutput(WebSocket socket) : SequentialStream(FileAccess.Write)
{
    // The number of bytes of the current frame that have not been written yet. A write never ends inside a segment table.
    private long _missing;

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        while (!buffer.IsEmpty)
        {
            if (_missing == 0)
            {
                _missing = FramedMessage.SizeOf(buffer.Span);
            }

            var count = (int)Math.Min(_missing, buffer.Length);
            _missing -= count;
            await socket.SendAsync(buffer[..count], WebSocketMessageType.Binary, _missing == 0, cancellationToken).ConfigureAwait(false);
            buffer = buffer[count..];
        }
    }

    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
