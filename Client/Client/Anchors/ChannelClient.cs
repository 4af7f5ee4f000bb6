using Wetware.Capnp;
using Wetware.Core;
using Wetware.Protocol.Wire;

namespace Wetware.Client;

/// <summary>
/// Creates channels, and finds those that are stored in anchors (named slots in a node's memory). A channel is in the memory of one node,
/// but can be used from everywhere. It exists until its last reference is released; an anchor that contains it counts as a reference. Safe
/// for concurrent use. Every method throws <see cref="WetwareException"/> if a node refuses the call or is lost.
/// </summary>
public sealed class ChannelClient
{
    private readonly Func<Channels.Client> _channels;
    private readonly AnchorClient _anchors;

    internal ChannelClient(Func<Channels.Client> channels, AnchorClient anchors)
    {
        _channels = channels;
        _anchors = anchors;
    }

    /// <summary>Creates a channel on the node of the session.</summary>
    /// <param name="items">The maximum number of values in the buffer, 0 to 65536. With 0, every send waits for a receiver.</param>
    /// <param name="bytes">
    /// The maximum number of bytes in the buffer, including about a hundred bytes of overhead for each value; 0 for the node's limit.
    /// </param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public Task<RemoteChannel> MakeAsync(int items = 0, long bytes = 0, CancellationToken cancellationToken = default) =>
        RpcFailures.TranslateAsync(
            async () =>
            {
                ArgumentOutOfRangeException.ThrowIfNegative(items);
                ArgumentOutOfRangeException.ThrowIfNegative(bytes);
                using var answer = _channels().Make((uint)items, (ulong)bytes, cancellationToken);
                return new RemoteChannel((await answer.ConfigureAwait(false)).Chan.AddRef());
            },
            cancellationToken
        );

    /// <summary>Creates a channel on the node that the first segment of a path names, and stores the channel at that path.</summary>
    /// <param name="path">Such as <c>/&lt;peer id&gt;/some/name</c>.</param>
    /// <param name="items">See <see cref="MakeAsync(int, long, CancellationToken)"/>.</param>
    /// <param name="bytes">See <see cref="MakeAsync(int, long, CancellationToken)"/>.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="WetwareException">Also thrown if the anchor already has a value.</exception>
    public async Task<RemoteChannel> MakeAtAsync(string path, int items = 0, long bytes = 0, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(path);
        var node = path.Split('/', StringSplitOptions.RemoveEmptyEntries).FirstOrDefault()
            ?? throw new WetwareException(FailureReason.Invalid, "nothing can be stored in /");
        using var host = await _anchors.LoadAsync("/" + node, cancellationToken).ConfigureAwait(false);
        var made = await host.Session!.Channels.MakeAsync(items, bytes, cancellationToken).ConfigureAwait(false);
        try
        {
            return await _anchors.StoreAsync(path, made, overwrite: false, cancellationToken).ConfigureAwait(false)
                ? made
                : throw new WetwareException(FailureReason.Conflict, $"{path} already has a value");
        }
        catch
        {
            made.Dispose();
            throw;
        }
    }

    /// <summary>The channel in an anchor.</summary>
    /// <exception cref="WetwareException">Also thrown if the anchor contains no capability.</exception>
    public async Task<RemoteChannel> OpenAsync(string path, CancellationToken cancellationToken = default)
    {
        var found = await _anchors.LoadCapabilityAsync(path, cancellationToken).ConfigureAwait(false)
            ?? throw new WetwareException(FailureReason.NotFound, $"there is no channel at {path}");
        return new RemoteChannel(new Chan.Client<PointerReader, PointerBuilder>(found));
    }
}
