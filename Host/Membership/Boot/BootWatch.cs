using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Wetware.Client;
using Wetware.Core;
using Wetware.Membership.Boot;

namespace Wetware.Host.Membership.Boot;

/// <summary>Receives the packets of nodes that search for peers.</summary>
public static class BootWatch
{
    /// <summary>The number of packets that wait for a slow reader. Then the oldest are dropped.</summary>
    private const int PacketsMax = 1_024;

    /// <summary>Yields every boot packet in a multicast group or for the port of a crawl, until it is cancelled.</summary>
    /// <param name="target">Where, such as <see cref="BootTarget.Default"/>.</param>
    /// <param name="asker">Asks a group once at the start, so that the running nodes of its cluster answer; null to send nothing.</param>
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
        using var socket = BootSocket.Open(parsed, answers: true);
        using var codec = new BootCodec();
        var receiving = socket.ReceiveAsync(datagram => packets.Writer.TryWrite(datagram), cancellationToken);
        using var key = asker?.LoadKey();
        if (key is not null && socket.Group is { } group)
        {
            using var questions = new BootResponder(key, now: 0);
            socket.Send(questions.Ask(BootPacketKind.Survey, asker!.Namespace, distance: byte.MaxValue), group);
        }

        await foreach (var datagram in packets.Reader.ReadAllAsync(cancellationToken).ConfigureAwait(false))
        {
            codec.TryOpen(datagram.Bytes, out var packet, out var fault);
            if (packet is not { Kind: BootPacketKind.Survey } || packet.Peer != key?.Peer)
            {
                yield return new BootSighting(packet, fault, datagram.Bytes.Length, datagram.From);
            }
        }

        await receiving.ConfigureAwait(false);
    }

    /// <summary>Parses the place of packets.</summary>
    /// <exception cref="WetwareOptionsException">The target has no packets to receive.</exception>
    internal static BootTarget Parse(string target) =>
        !BootTarget.TryParse(target, out var parsed, out var error) ? throw new WetwareOptionsException($"'{target}': {error}")
        : parsed.Kind is BootKind.Static or BootKind.Port
            ? throw new WetwareOptionsException($"'{target}' is the address of a peer; use a multicast group or the port of a crawl")
        : parsed;
}
