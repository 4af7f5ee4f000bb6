using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Core.Files;

namespace Wetware.Rpc.Transport;

/// <summary>
/// Makes a zero-byte read wait for input, which not every stream does. It reads ahead into a small buffer, so an idle connection needs no
/// large one.
/// </summary>
/// <param name="stream">The inner stream, which is disposed with this one.</param>
internal sealed class ReadAheadStream(Stream stream) : SequentialStream(FileAccess.Read)
{
    /// <summary>
    /// The size of the read-ahead buffer in bytes, which most RPC calls fit in. It is deliberately not a multiple of 8: frames consist of
    /// 8-byte words, so a read that fills the buffer ends inside a frame, and more bytes must follow.
    /// </summary>
    private const int AheadBytes = 1023;

    private readonly byte[] _ahead = new byte[AheadBytes];
    private Memory<byte>? _unread;
    private bool _expectsMore;

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (buffer.IsEmpty)
        {
            if (_unread is null && !_expectsMore)
            {
                var ahead = await stream.ReadAsync(_ahead, cancellationToken).ConfigureAwait(false);
                (_unread, _expectsMore) = (_ahead.AsMemory(0, ahead), ahead == AheadBytes);
            }

            return 0;
        }

        if (_unread is not { } unread)
        {
            _expectsMore = false;
            return await stream.ReadAsync(buffer, cancellationToken).ConfigureAwait(false);
        }

        // The copy always fits, because the only caller, a PipeReader, offers a buffer of at least 1 KiB.
        Invariant.Check(unread.TryCopyTo(buffer));
        _unread = null;
        return unread.Length;
    }

    public override async ValueTask DisposeAsync()
    {
        await stream.DisposeAsync().ConfigureAwait(false);
        await base.DisposeAsync().ConfigureAwait(false);
    }
}
