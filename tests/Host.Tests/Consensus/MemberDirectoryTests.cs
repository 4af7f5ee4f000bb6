using System.Buffers;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Host.Consensus.Membership;
using Wetware.Raft;

namespace Wetware.Host.Tests.Consensus;

public sealed class MemberDirectoryTests
{
    [Fact]
    public void A_recovered_group_knows_its_history_and_where_the_other_voters_were()
    {
        var old = MemberDirectory.Found(Member(1));
        old.Set(Member(2));
        old.Set(Member(3) with { Votes = false });
        var next = Stored(MemberDirectory.Found(Member(1), old));

        Assert.Equal([next.History, old.History], next.Histories);
        Assert.NotEqual(old.History, next.History);
        Assert.Equal([Member(1).Peer], next.Members.Select(static member => member.Peer));
        Assert.Equal([Place(2)], next.Places);
    }

    [Fact]
    public void Places_of_former_voters_are_remembered_unless_an_operator_removed_them()
    {
        var directory = MemberDirectory.Found(Member(99));
        for (var i = 1; i <= Host.Consensus.Limits.PlacesMax + 2; i++)
        {
            directory.Set(Member(i));
        }

        directory.Retire(Member(Host.Consensus.Limits.PlacesMax).Node);
        directory.KeepOnly(ConfState.OfVoters(Member(99).Node));
        Assert.Equal(Host.Consensus.Limits.PlacesMax, directory.Places.Count);
        Assert.DoesNotContain(Place(Host.Consensus.Limits.PlacesMax), directory.Places);
        Assert.Equal(directory.Places, Stored(directory).Places);
    }

    private static MemberInfo Member(int number)
    {
        // Ids of keys that are longer than this are hashes, like those of real nodes.
        var key = new byte[64];
        key[0] = (byte)number;
        var peer = PeerId.FromPublicKey(key);
        return new MemberInfo(MemberInfo.NodeOf(peer, 1), peer, [Multiaddr.Parse($"/ip4/10.0.0.1/tcp/{1000 + number}")], Votes: true);
    }

    private static Multiaddr Place(int number) => Multiaddr.Parse($"/ip4/10.0.0.1/tcp/{1000 + number}/p2p/{Member(number).Peer}");

    private static MemberDirectory Stored(MemberDirectory directory)
    {
        var bytes = new ArrayBufferWriter<byte>();
        directory.Save(bytes);
        var loaded = new MemberDirectory();
        loaded.Load(bytes.WrittenSpan);
        return loaded;
    }
}
