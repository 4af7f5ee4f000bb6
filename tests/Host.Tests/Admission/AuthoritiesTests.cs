using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Host.Access;

namespace Wetware.Host.Tests.Admission;

/// <summary>A chain of three keys of an authority, and a stranger's key.</summary>
public sealed class AuthoritiesTests : IDisposable
{
    private readonly PeerKey[] _keys = [.. Enumerable.Range(0, 8).Select(static _ => PeerKey.Create())];

    public void Dispose() => Array.ForEach(_keys, static key => key.Dispose());

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public void Nodes_agree_on_revocations_whichever_key_they_were_given(int given)
    {
        byte[][] stored =
        [
            Revoke(0, 4),
            Revoke(3, 7),
            Succeed(0, 1),
            Revoke(1, 5),
            Revoke(1, 0),
            Revoke(0, 7),
            Succeed(1, 2),
            Revoke(2, 6),
        ];
        var (node, restarted) = (new Authorities("ww", _keys[given].Peer), new Authorities("ww", _keys[given].Peer));
        Array.ForEach(stored, statement => node.Accept(statement));
        node.Statements.ToList().ForEach(statement => restarted.Accept(statement.Span));
        Assert.All([node, restarted], one => Assert.Equal([0, 4, 5, 6], Enumerable.Range(0, 8).Where(i => one.IsRevoked(_keys[i].Peer))));
        Assert.All(stored, statement => Assert.Empty(restarted.Accept(statement)));
    }

    [Fact]
    public void A_stranger_cannot_claim_to_precede_the_authority()
    {
        var (node, authority) = (new Authorities("ww", _keys[0].Peer), _keys[0].Peer);
        node.Accept(Revoke(3, 4));
        Assert.Empty(node.Accept(Envelope.Seal(_keys[3], "ww-succession/ww", [0x1f, 0x06], authority.Bytes)));
        Assert.False(node.IsRevoked(_keys[4].Peer));
    }

    [Fact]
    public void A_request_can_be_repeated_and_only_the_newest_key_signs_new_ones()
    {
        var node = new Authorities("ww", _keys[0].Peer);
        foreach (var statement in new[] { Revoke(0, 4), Succeed(0, 1), Revoke(1, 5) })
        {
            node.Check(statement);
            Assert.Single(node.Accept(statement));
            node.Check(statement);
        }

        Assert.All([Revoke(0, 6), Succeed(0, 2), Revoke(1, 1), Succeed(1, 4)], one =>
            Assert.Throws<WetwareException>(() => node.Check(one))
        );
    }

    private byte[] Revoke(int signer, int peer) => MembershipCertificate.Revoke(_keys[signer], "ww", _keys[peer].Peer);

    private byte[] Succeed(int last, int next) => MembershipCertificate.Succeed(_keys[last], "ww", _keys[next]);
}
