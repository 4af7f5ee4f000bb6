using Wetware.Linearizability;
using Wetware.Raft.Driver;
using Wetware.Raft.Driver.Links;
using Wetware.Raft.Driver.Wire;

namespace Wetware.Raft.Tests.Driver;

/// <summary>Concurrent commands share an entry and a sync.</summary>
public class PackingTests
{
    private readonly SimGroup _group = new(new(Testing.Property.Seed(), SnapshotEntries: 1_000));

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Concurrent_commands_share_an_entry_and_outlast_a_power_failure_in_their_order(bool isAtLeader)
    {
        _group.Settle();
        var host = isAtLeader ? _group.Leader! : _group.Voters.First(one => one != _group.Leader);
        var before = host.Replica!.State.Applied;
        var calls = Enumerable.Range(0, 64).Select(_ => _group.Propose(host)!).ToList();
        Assert.All(calls, call => Assert.Equal(CallOutcome.Known, _group.Await(call)));
        Assert.Equal(before.Next, host.Replica.State.Applied);

        foreach (var voter in _group.Voters)
        {
            voter.Kill(losesPower: true);
            voter.Start();
        }

        _group.Settle();
        Assert.Equal(calls.Select(static call => call.Value), _group.Record.Intersect(calls.Select(static call => call.Value)));
        _group.Judge();
    }

    [Fact]
    public void The_bytes_of_packed_commands_stay_as_they_are()
    {
        var entry = Convert.FromHexString("04" + "1100000000000000" + "1200000000000000" + "02000000AABB" + "00000000" + "01000000CC");
        var header = EntryHeader.Read(entry);
        List<string> commands = [];
        foreach (var command in new EntryCommands(header.Kind, entry.AsSpan(EntryHeader.Bytes)))
        {
            commands.Add(Convert.ToHexString(command));
        }

        Assert.Equal(new(RequestKind.Commands, 0x11, 0x12), header);
        Assert.Equal(["AABB", "", "CC"], commands);
        Assert.Throws<InvalidDataException>(() => EntryHeader.Read(entry.AsSpan(..^1)));
        Assert.Throws<InvalidDataException>(() => EntryHeader.Read(entry.AsSpan(..EntryHeader.Bytes)));
    }

    [Theory]
    [InlineData(nameof(Inbox.Release))]
    [InlineData(nameof(Inbox.Tick))]
    [InlineData(nameof(Inbox.Close))]
    public void Held_requests_reach_the_loop_together_and_in_their_order(string end)
    {
        var inbox = new Inbox();
        SimRequest[] requests =
        [
            .. Enumerable
                .Range(0, DriverLimits.HeldRequestsMax + 2)
                .Select(static _ => new SimRequest(RequestKind.Command, [], static () => 0)),
        ];
        inbox.Hold();
        Assert.All(requests, request => Assert.True(inbox.TryAdd(request)));
        Assert.Equal(requests[..^2], inbox.Take(new(), waits: false).Requests);
        inbox.Wake();
        Assert.Empty(inbox.Take(new(), waits: false).Requests);

        Action[] ends = [inbox.Release, inbox.Tick, inbox.Close];
        ends.Single(one => one.Method.Name == end)();
        Assert.Equal(requests[^2..], inbox.Take(new(), waits: false).Requests);
    }
}
