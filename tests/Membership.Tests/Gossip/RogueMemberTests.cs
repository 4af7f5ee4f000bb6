using System.Buffers;
using Wetware.Core.Identity;
using Wetware.Membership.Gossip;
using Wetware.Membership.Gossip.Wire;
using Wetware.Membership.Routing;
using Wetware.Testing;

namespace Wetware.Membership.Tests.Gossip;

/// <summary>A malicious member with a valid key, which can seal any frame.</summary>
public sealed class RogueMemberTests : IDisposable
{
    private const int FramesOfATick = 10;

    private readonly Cluster _cluster = new(Property.Seed());
    private readonly FrameCodec _codec = new();
    private readonly FrameSeal _seal;
    private readonly GossipEndpoint _victim;
    private readonly SignedRecord _rogue;
    private ulong _forged;

    public RogueMemberTests()
    {
        for (var n = 0; n < 4; n++)
        {
            _cluster.Start(n, seed: 0);
        }

        Assert.True(_cluster.RunUntil(() => _cluster.IsWhole(4), 5_000));
        _cluster.Run(6_000);
        _victim = _cluster.Nodes[0]!;
        _rogue = _cluster.Nodes[1]!.Node.Own;
        _seal = _cluster.Nodes[1]!.Seal;
    }

    public void Dispose()
    {
        _codec.Dispose();
        _cluster.Dispose();
    }

    [Fact]
    public void A_peer_that_forwards_bad_signatures_is_silenced_but_stays_alive()
    {
        for (var i = 0; i < 3; i++)
        {
            Send(Forgery());
        }

        Assert.Equal(3, _victim.Counters.Forged);
        Assert.True(_victim.Node.PeerScores.IsIgnored(_rogue.Tail));
        var stale = _victim.Counters.Stale;
        Send(new Frame { From = _rogue.Tail, Records = { _cluster.Nodes[2]!.Node.Own } });
        Assert.Equal((1, stale), (_victim.Counters.Ignored, _victim.Counters.Stale));
        for (var i = 0; i < 100; i++)
        {
            _cluster.Run(100);
            Assert.True(_cluster.IsWhole(4), "a peer that is not listened to was taken for dead");
        }

        Assert.True(_victim.Node.PeerScores.IsIgnored(_rogue.Tail));
        var ignored = _victim.Counters.Ignored;
        Send(new Frame { From = _rogue.Tail, Records = { _cluster.Nodes[2]!.Node.Own } });
        Assert.Equal(ignored + 1, _victim.Counters.Ignored);
    }

    [Fact]
    public void A_peer_that_behaves_again_is_heard_again()
    {
        for (var i = 0; i < 20; i++)
        {
            Send(Forgery());
        }

        _cluster.Run(70_000);
        Assert.False(_victim.Node.PeerScores.IsIgnored(_rogue.Tail));
        _cluster.Nodes[1]!.Publish("t", [1], _cluster.Now);
        _cluster.Run(1_000);
        Assert.True(_victim.TryTakeMessage(out var message));
        Assert.Equal(_rogue.Tail, message.Id.Origin);
        Assert.True(_cluster.IsWhole(4));
    }

    [Fact]
    public void Sealed_frames_that_cannot_be_read_count_against_their_sender()
    {
        for (var i = 0; i < 3; i++)
        {
            Send(new Frame { From = _rogue.Tail, Sync = { new SyncRange(0, 0, [1, 2, 3], []) } });
        }

        Assert.Equal(3, _victim.Counters.Malformed);
        Assert.True(_victim.Node.PeerScores.IsIgnored(_rogue.Tail));
    }

    [Fact]
    public void Unproved_frames_do_not_count_against_a_peer()
    {
        for (var i = 0; i < 50; i++)
        {
            var bytes = Bytes(Forgery());
            bytes[^1] ^= 1;
            _victim.Receive(bytes, _cluster.Now);
        }

        Assert.Equal(50, _victim.Counters.Forged);
        Assert.Equal(0, _victim.Node.PeerScores.Of(_rogue.Tail));
    }

    [Fact]
    public void A_flood_of_frames_is_cut_off_and_the_others_are_heard()
    {
        for (var i = 0; i < Limits.PeerFramesBurst + 500; i++)
        {
            Send(new Frame { From = _rogue.Tail });
        }

        // The frames that the malicious member has just sent count too.
        Assert.InRange(_victim.Counters.Excess, 1, 500 + FramesOfATick);
        _cluster.Nodes[2]!.Publish("t", [2], _cluster.Now);
        _cluster.Run(1_000);
        Assert.True(_victim.TryTakeMessage(out _));
    }

    [Fact]
    public void An_exchange_cannot_smuggle_in_a_peer_that_did_not_sign()
    {
        using var key = PeerKey.Create();
        var honest = new HeartbeatCodec("ww").Seal(key, _rogue.Record with { Profile = ProfileOf(key) }, leave: false);
        var forged = honest.Envelope.ToArray();
        forged[^1] ^= 1;
        Send(Exchange(honest with { Envelope = forged }));
        Assert.False(_victim.Node.Sample.Contains(honest.Tail));
        for (var i = 0; i < 20 && !_victim.Node.Sample.Contains(honest.Tail); i++)
        {
            // An exchange shortly after one that the malicious member's node started counts as a repetition, and is ignored.
            _cluster.Run(5_000);
            Send(Exchange(honest));
        }

        Assert.True(_victim.Node.Sample.Contains(honest.Tail));
    }

    private static Profile ProfileOf(PeerKey key) => Profile.Create(key.Peer, "nowhere", [], [Cluster.Address(99)]);

    private Frame Exchange(SignedRecord record) =>
        new() { From = _rogue.Tail, Samples = { new(Digest.Of(record), 1, record), new(Digest.Of(_rogue), 0, null) } };

    /// <summary>A newer record of a third member with a wrong signature.</summary>
    private Frame Forgery()
    {
        var own = _cluster.Nodes[3]!.Node.Own;
        var newer = new HeartbeatCodec("ww").Seal(_cluster.Key(3), own.Record with { Seq = own.Record.Seq + ++_forged }, leave: false);
        var forged = newer.Envelope.ToArray();
        forged[^1] ^= 1;
        return new Frame { From = _rogue.Tail, Records = { newer with { Envelope = forged } } };
    }

    private void Send(Frame frame) => _victim.Receive(Bytes(frame), _cluster.Now);

    private byte[] Bytes(Frame frame)
    {
        var plain = new ArrayBufferWriter<byte>();
        var output = new ArrayBufferWriter<byte>();
        _codec.Write(frame, plain);
        Assert.True(_seal.TrySeal(_victim.Node.Own, introduces: false, plain.WrittenSpan, _cluster.Now, output));
        return output.WrittenSpan.ToArray();
    }
}
