using Wetware.Membership.Gossip.Broadcast;

namespace Wetware.Membership.Tests.Broadcast;

public class PeerScoresTests
{
    private const ulong Peer = 7;
    private readonly PeerScores _scores = new(0);

    [Fact]
    public void A_bad_signature_makes_a_link_lazy_and_three_silence_a_peer_until_most_is_forgotten()
    {
        _scores.Blame(Peer, Offence.BadSignature);
        Assert.True(_scores.IsLazy(Peer));
        Assert.False(_scores.IsIgnored(Peer));
        _scores.Blame(Peer, Offence.Malformed);
        _scores.Blame(Peer, Offence.BadSignature);
        Assert.True(_scores.IsIgnored(Peer));
        _scores.Tick(Limits.StandingHalfLifeMs);
        Assert.True(_scores.IsIgnored(Peer));
        Assert.Equal(-45, _scores.Of(Peer), precision: 6);
        _scores.Tick(4 * Limits.StandingHalfLifeMs);
        Assert.False(_scores.IsIgnored(Peer) || _scores.IsLazy(Peer));
    }

    [Fact]
    public void However_bad_a_peer_was_it_is_heard_again_within_a_minute_and_then_forgotten()
    {
        for (var i = 0; i < 1_000; i++)
        {
            _scores.Blame(Peer, Offence.BadSignature);
        }

        Assert.Equal(Limits.StandingMin, _scores.Of(Peer));
        _scores.Tick(60_000);
        Assert.False(_scores.IsIgnored(Peer));
        _scores.Tick(300_000);
        Assert.Equal(0, _scores.Count);
    }

    [Fact]
    public void Repeating_oneself_makes_a_link_lazy_but_never_silences()
    {
        for (var i = 0; i < 100_000; i++)
        {
            _scores.Blame(Peer, Offence.Duplicate);
        }

        Assert.True(_scores.IsLazy(Peer));
        Assert.False(_scores.IsIgnored(Peer));
    }

    [Fact]
    public void A_peer_that_exceeds_its_rate_is_penalized()
    {
        var heard = 0;
        for (var i = 0; i < Limits.PeerFramesBurst + 1_000; i++)
        {
            heard += _scores.TryFrame(Peer) ? 1 : 0;
        }

        Assert.Equal(Limits.PeerFramesBurst, heard);
        Assert.True(_scores.IsIgnored(Peer));
        Assert.True(_scores.TryFrame(Peer + 1));
        _scores.Tick(1_000);
        heard = 0;
        for (var i = 0; i < 2 * Limits.PeerFramesPerSecondMax; i++)
        {
            heard += _scores.TryFrame(Peer) ? 1 : 0;
        }

        Assert.InRange(heard, Limits.PeerFramesPerSecondMax - 1, Limits.PeerFramesPerSecondMax + 1);
    }
}
