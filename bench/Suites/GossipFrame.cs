using BenchmarkDotNet.Attributes;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Core.Multiformats;
using Wetware.Membership.Gossip;
using Wetware.Membership.Routing;

namespace Wetware.Bench.Suites;

/// <summary>Eight members with real keys gossip in memory, on a clock that jumps.</summary>
/// <remarks>They keep their session keys. A rotation allocates, and an hour of their clock is less than a second of a run.</remarks>
[BenchmarkCategory("gossip")]
public class GossipFrame
{
    private const int Members = 8;
    private const ulong TickMilliseconds = 50;

    /// <summary>Enough for each pair of members to have met, and for each list to have its largest size.</summary>
    private const int WarmUpFrames = 100_000;

    /// <summary>So many that the 3 KB which the rest of the process allocates in a round do not add up to a byte for each.</summary>
    private const int Frames = 50_000;

    private readonly GossipEndpoint[] _members = new GossipEndpoint[Members];
    private ulong _now = 1_000;
    private int _turn;

    /// <summary>Lets the members find each other.</summary>
    [GlobalSetup]
    public void Join()
    {
        for (var i = 0; i < Members; i++)
        {
            var key = PeerKey.Create();
            var identity = new GossipIdentity
            {
                Key = key,
                Namespace = "bench",
                Server = new((ulong)i + 1),
                Profile = Profile.Create(key.Peer, $"host-{i}", [], [AddressOf(i)]),
                FirstSeq = 1,
            };
            _members[i] = new(identity, new() { SessionKeyMs = int.MaxValue }, seed: (ulong)i + 1, _now);
        }

        Array.ForEach(_members[1..], static member => member.AddSeed(AddressOf(0)));
        for (var i = 0; i < WarmUpFrames; i++)
        {
            Exchange();
        }

        Invariant.Check(Array.TrueForAll(_members, static member => member.Table.Snapshot().Count == Members));
    }

    /// <summary>Each frame is built, sealed, opened and handled. That includes its share of the members' ticks.</summary>
    [Benchmark(OperationsPerInvoke = Frames)]
    [ZeroAllocation]
    public void Frame()
    {
        for (var i = 0; i < Frames; i++)
        {
            Exchange();
        }
    }

    private void Exchange()
    {
        OutgoingFrame frame;
        while (!_members[_turn].TryTakeOutgoing(out frame))
        {
            if (++_turn == Members)
            {
                _turn = 0;
                _now += TickMilliseconds;
            }

            _members[_turn].Tick(_now);
        }

        // A frame without a receiver is for the seed.
        var to = 0;
        while (frame.To is { } receiver && _members[to].Node.Own.Record.Peer != receiver.Peer)
        {
            to++;
        }

        _members[to].Receive(frame.Bytes, _now);
    }

    private static Multiaddr AddressOf(int member) => Multiaddr.Parse($"/ip4/127.0.0.1/tcp/{1_000 + member}");
}
