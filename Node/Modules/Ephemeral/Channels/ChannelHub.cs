using Wetware.Core;
using Wetware.Host.Platform.Budget;
using Wetware.Host.Sessions;
using Wetware.Rpc;

namespace Wetware.Host.Services.Channels;

/// <summary>Enforces the limits on the number and the total size of a node's channels. Safe for concurrent use.</summary>
/// <param name="bytesMax">The part of the node's memory budget that the channels may use.</param>
internal sealed class ChannelHub(long bytesMax = long.MaxValue)
{
    private readonly SharedQuota _count = new(ExceededLimit.Of(Limits.ChannelsMax), "channels");
    private readonly SharedQuota _bytes = new(ExceededLimit.Of(Limits.ChannelsBytesMax).AtMost(bytesMax), "bytes in channels");

    /// <summary>How many channels there are.</summary>
    public int Count => (int)_count.Total;

    /// <summary>The size of all values in the channels, including those that wait to be sent.</summary>
    public long Bytes => _bytes.Total;

    /// <summary>Creates a channel. It and its values are charged to an account until it is disposed.</summary>
    /// <exception cref="RpcException">There are too many channels, or the sizes are invalid.</exception>
    public LiveChannel Make(uint items, ulong bytes, PeerId account = default)
    {
        if (items > Limits.ChannelItemsMax)
        {
            throw new WetwareException(FailureReason.TooLarge, $"a channel buffers at most {Limits.ChannelItemsMax} values")
            {
                Limit = ExceededLimit.Of(Limits.ChannelItemsMax),
            };
        }

        if (bytes > Limits.ChannelBytesMax)
        {
            throw new WetwareException(FailureReason.TooLarge, $"a channel buffers at most {Limits.ChannelBytesMax} bytes")
            {
                Limit = ExceededLimit.Of(Limits.ChannelBytesMax),
            };
        }

        _count.Take(account, 1);
        return new LiveChannel(this, account, (int)items, bytes == 0 ? Limits.ChannelBytesMax : (long)bytes);
    }

    /// <summary>Charges the size of a value to an account.</summary>
    /// <exception cref="RpcException">The channels would exceed their limit on bytes.</exception>
    internal void Add(in PeerId account, long bytes) => _bytes.Take(account, bytes);

    /// <summary>Refunds the size of a value to an account.</summary>
    internal void Remove(in PeerId account, long bytes) => _bytes.Return(account, bytes);

    /// <summary>Subtracts a channel that no longer exists.</summary>
    internal void Remove(in PeerId account) => _count.Return(account, 1);
}
