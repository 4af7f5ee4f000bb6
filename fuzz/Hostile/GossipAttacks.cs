using System.Net.Sockets;
using Wetware.Core;
using Wetware.Membership.Gossip;

namespace Wetware.Fuzz.Hostile;

/// <summary>Attacks on the membership: garbage, replayed and damaged datagrams, and members with valid keys that lie.</summary>
internal static class GossipAttacks
{
    private const int DatagramBytesMax = 1_400;
    private const int Liars = 20;

    /// <summary>The number of frames that a flooding attacker sends between two of its ticks.</summary>
    private const int FloodFrames = 50;

    public static IEnumerable<Attack> All =>
        [
            new("gossip.garbage", GarbageAsync),
            new("gossip.replay", ReplayAsync),
            new("gossip.liars", static (address, random, end) =>
                Task.WhenAll(Enumerable.Range(0, Liars).Select(_ => LieAsync(address, random.Fork(), end)))
            ),
            .. GossipFloods.All.Select(static flood => new Attack("gossip." + flood.Key, (address, random, end) =>
                FloodAsync(address, random, flood.Value, end)
            )),
        ];

    private static async Task GarbageAsync(string address, Prng random, CancellationToken end)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        var node = RawPeer.EndPointOf(address);
        var bytes = new byte[DatagramBytesMax];
        while (!end.IsCancellationRequested)
        {
            random.Fill(bytes);
            // The first byte is the kind of frame. Draw both valid and invalid kinds.
            bytes[0] = (byte)random.Below(5);
            try
            {
                await socket
                    .SendToAsync(bytes.AsMemory(0, (int)random.Below(DatagramBytesMax) + 1), SocketFlags.None, node, end)
                    .ConfigureAwait(false);
            }
            catch (Exception failure) when (RawPeer.IsLost(failure))
            {
                // The datagram is lost.
            }
        }
    }

    /// <summary>Joins as a member, and sends its own frames again, whole and damaged.</summary>
    private static async Task ReplayAsync(string address, Prng random, CancellationToken end)
    {
        using var member = new GossipMember(address, random.Next());
        while (!end.IsCancellationRequested)
        {
            await member.TickAsync(end).ConfigureAwait(false);
            await RepeatAsync(member, random.Fork()).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Joins as a member and repeats its own frames, like <c>ReplayAsync</c>. It also publishes to a topic in every tick.
    /// </summary>
    private static async Task LieAsync(string address, Prng random, CancellationToken end)
    {
        var name = random.Next();
        using var member = new GossipMember(address, name, [.. Enumerable.Range(0, 4).Select(i => $"lie{i}={name}")]);
        while (!end.IsCancellationRequested)
        {
            member.Endpoint.Publish("lies", new byte[(int)random.Below(1000)], member.Now);
            await member.TickAsync(end).ConfigureAwait(false);
            await RepeatAsync(member, random.Fork()).ConfigureAwait(false);
            await Task.Delay(1, CancellationToken.None).ConfigureAwait(false);
        }
    }

    private static async Task RepeatAsync(GossipMember member, Prng random)
    {
        for (var i = 0; i < 100 && member.Sent.Count > 0; i++)
        {
            var again = member.Sent[(int)random.Below((ulong)member.Sent.Count)].AsSpan().ToArray();
            if (random.Chance(0.5))
            {
                again[(int)random.Below((ulong)again.Length)] ^= (byte)(1 << (int)random.Below(8));
            }

            await member.SendAsync(again).ConfigureAwait(false);
        }
    }

    /// <summary>Joins as a member, and sends valid frames with one kind of content.</summary>
    private static async Task FloodAsync(string address, Prng random, Action<Frame, Func<ulong>, SignedRecord> fill, CancellationToken end)
    {
        using var member = new GossipMember(address, random.Next());
        var node = member.Endpoint.Node;
        while (!end.IsCancellationRequested)
        {
            await member.TickAsync(end).ConfigureAwait(false);
            var target = member.FindTarget();
            for (var i = 0; i < FloodFrames && target is not null; i++)
            {
                var frame = new Frame { From = node.Own.Tail };
                fill(frame, () => random.Next(), node.Own);
                await member.SendAsync(target, frame).ConfigureAwait(false);
            }

            await Task.Delay(1, CancellationToken.None).ConfigureAwait(false);
        }
    }
}
