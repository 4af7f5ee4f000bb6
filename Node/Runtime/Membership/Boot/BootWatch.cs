using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Membership;
using Wetware.Membership.Boot;

namespace Wetware.Host.Membership.Boot;

/// <summary>Receives the packets of nodes that search for peers.</summary>
internal static class BootWatch
{
    /// <summary>The maximum number of packets that are buffered for a slow reader. Beyond it, the oldest are dropped.</summary>
    private const int PacketsMax = 1_024;

    /// <summary>Milliseconds between two bursts of discovery requests to a network.</summary>
    private const int TickMs = 50;

    /// <summary>
    /// Yields every discovery packet that is sent to a multicast group or to the port of a network scan, until it is cancelled.
    /// </summary>
    /// <param name="target">The multicast group or network scan to watch, such as <see cref="BootTarget.Default"/>.</param>
    /// <param name="asker">
    /// The client with whose key and namespace one discovery request is sent at the start, so that the running nodes of its cluster answer;
    /// null to send nothing.
    /// </param>
    /// <param name="cancellationToken">Ends the sequence.</param>
    /// <exception cref="WetwareOptionsException">The target has no packets to receive.</exception>
    /// <exception cref="WetwareException">The socket cannot be opened.</exception>
    public static async IAsyncEnumerable<BootSighting> WatchAsync(
        string target,
        WetwareClientOptions? asker = null,
        [EnumeratorCancellation] CancellationToken cancellationToken = default
    )
    {
        var parsed = Parse(target);
        var packets = Channel.CreateBounded<BootDatagram>(
            new BoundedChannelOptions(PacketsMax) { FullMode = BoundedChannelFullMode.DropOldest }
        );
        using var socket = BootSocket.Open(parsed, answers: true, network: new(), TimeProvider.System);
        using var codec = new BootCodec();
        using var key = asker?.LoadKey();
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var asking = key is null ? Task.CompletedTask : AskAsync(parsed, socket, key, asker!.Namespace, over.Token);
        var receiving = socket.ReceiveAsync(datagram => packets.Writer.TryWrite(datagram), over.Token);
        try
        {
            await foreach (var datagram in packets.Reader.ReadAllAsync(cancellationToken).ConfigureAwait(false))
            {
                codec.TryOpen(datagram.Bytes, out var packet, out var fault);
                if (packet is null or { Kind: BootPacketKind.Response } || packet.Peer != key?.Peer)
                {
                    yield return new BootSighting(packet, fault, datagram.Bytes.Length, datagram.From);
                }
            }
        }
        finally
        {
            await over.CancelAsync().ConfigureAwait(false);
            await Task.WhenAll(asking, receiving).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Parses the target on which packets are watched.</summary>
    /// <exception cref="WetwareOptionsException">The target has no packets to receive.</exception>
    internal static BootTarget Parse(string target) =>
        !BootTarget.TryParse(target, out var parsed, out var error) ? throw new WetwareOptionsException($"'{target}': {error}")
        : parsed.Kind is BootKind.Static or BootKind.Port
            ? throw new WetwareOptionsException($"'{target}' is the address of a peer; use a multicast group or the port of a crawl")
        : parsed;

    /// <summary>Sends a discovery request to a multicast group, or to each address of a network at the same rate as a node does.</summary>
    private static Task AskAsync(BootTarget target, BootSocket socket, PeerKey key, string ns, CancellationToken cancellationToken)
    {
        if (socket.Group is { } group)
        {
            socket.Send(Question(BootPacketKind.Survey, distance: SurveyRule.FromClient), group);
            return Task.CompletedTask;
        }

        try
        {
            var search = BootSearch.Create(target, seed: 0, now: 0, pauseMsMax: ulong.MaxValue)!;
            return CrawlAsync(search, Question(BootPacketKind.Request, distance: 0));
        }
        catch (MembershipException failure)
        {
            throw new WetwareOptionsException($"'{target.Address}': {failure.Message}");
        }

        byte[] Question(BootPacketKind kind, byte distance)
        {
            using var responder = new BootResponder(key, now: 0);
            return responder.Ask(kind, ns, distance);
        }

        async Task CrawlAsync(BootSearch search, byte[] request)
        {
            for (ulong now = 0; !search.HasAskedAll; now += TickMs)
            {
                while (search.TryAsk(now, out var question))
                {
                    socket.Send(request, question.To);
                }

                await Task.Delay(TickMs, cancellationToken).ConfigureAwait(false);
            }
        }
    }
}
