using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Wetware.Core;
using Wetware.Raft.Driver;

namespace Wetware.Raft.Tests.Driver;

/// <summary>An operator's way back, and what a member tells, with real folders and sockets.</summary>
public class OperatorTests
{
    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_new_group_continues_from_an_export_or_a_surviving_folder(bool exports)
    {
        await using var group = new RealGroup(founders: 3, others: 2);
        await Task.WhenAll(group.StartAsync(0), group.StartAsync(1), group.StartAsync(2));
        await group.SwapAsync(1, 7);
        var source = group.Options(1).Folder + (exports ? ".export" : "");
        if (exports)
        {
            await group.Members[1].ExportAsync(source, Limit);
        }
        else
        {
            await RefusedAsync("in use", () => RaftMember.RecoverAsync(new Ledger([]), group.Options(3), source, Limit));
        }

        await Task.WhenAll(group.Members[..3].Select(member => member.DisposeAsync().AsTask()));
        group.Members[3] = await RaftMember.RecoverAsync(group.Machines[3] = new(group.Record), group.Options(3), source, Limit);
        await group.StartAsync(4);
        await group.Members[3].AddMemberAsync(group.Addresses[4], Limit);
        Assert.Equal(7, await group.SwapAsync(4, 8));

        await group.Members[3].DisposeAsync();
        await RefusedAsync("already belongs to a group", () => RaftMember.RecoverAsync(new Ledger([]), group.Options(3), source, Limit));
        await group.StartAsync(3);
        Assert.Equal(8, await group.ReadAsync(3));
    }

    [Fact]
    public async Task A_source_that_is_missing_damaged_or_foreign_founds_nothing()
    {
        await using var group = new RealGroup(founders: 1, others: 1);
        await group.StartAsync(0);
        await group.SwapAsync(0, 7);
        var file = group.Options(0).Folder + ".export";
        await RefusedAsync("no such file", RecoverAsync);
        await RefusedAsync("cannot export", () => group.Members[0].ExportAsync(Path.Combine(file, "below"), Limit));

        await group.Members[0].ExportAsync(file, Limit);
        var bytes = await File.ReadAllBytesAsync(file, Limit);
        await File.WriteAllBytesAsync(file, bytes[..^1], Limit);
        await RefusedAsync("damaged or truncated", RecoverAsync);
        await File.WriteAllBytesAsync(file, bytes[1..], Limit);
        await RefusedAsync("not a file of ExportAsync", RecoverAsync);

        await File.WriteAllBytesAsync(file, bytes, Limit);
        await RecoverAsync();
        Assert.Equal(7, await group.ReadAsync(1));

        async Task RecoverAsync() =>
            group.Members[1] = await RaftMember.RecoverAsync(group.Machines[1] = new(group.Record), group.Options(1), file, Limit);
    }

    [Fact]
    public async Task A_founder_whose_folder_was_refused_founds_no_second_group_even_with_its_first_options()
    {
        await using var group = new RealGroup(founders: 1, others: 2);
        await group.StartAllAsync();
        await group.Members[0].AddMemberAsync(group.Addresses[1], Limit);
        await group.Members[0].AddMemberAsync(group.Addresses[2], Limit);
        await group.SwapAsync(0, 7);
        await Task.WhenAll(group.Members.Select(member => member.DisposeAsync().AsTask()));
        var folder = group.Options(0).Folder;
        Array.ForEach(Directory.GetFiles(folder, "*.snapshot"), File.Delete);
        await RefusedAsync("move the folder away, and start the member again with no Members", () => group.StartAsync(0));
        Directory.Move(folder, folder + ".damaged");

        await using (
            var alone = await RaftMember.StartAsync(new Ledger([]), group.Options(0) with { Timeout = TimeSpan.FromSeconds(2) }, Limit)
        )
        {
            await RefusedAsync("its former folder was refused", () => alone.ReadAsync(static () => 0, Limit).AsTask());
        }

        await Task.WhenAll(group.StartAsync(1), group.StartAsync(2));

        // The note does not say which group the member was in, so the address alone must not let a group take it.
        await using (
            var unsure = await RaftMember.StartAsync(new Ledger([]), group.Options(0) with { Timeout = TimeSpan.FromSeconds(2) }, Limit)
        )
        {
            await RefusedAsync("with no Members", () => unsure.ReadAsync(static () => 0, Limit).AsTask());
        }

        group.Members[0] = await RaftMember.StartAsync(
            group.Machines[0] = new(group.Record),
            group.Options(0) with
            {
                Members = [],
            },
            Limit
        );
        Assert.Equal(7, await group.ReadAsync(0));
        await Eventually.TrueAsync(() => !File.Exists(folder + ".lost"), () => "the note stays");
    }

    [Fact]
    public async Task The_status_the_event_and_the_metrics_follow_the_leader()
    {
        await using var group = new RealGroup(founders: 3);
        ConcurrentDictionary<string, long> leading = new();
        using var listener = new MeterListener();
        listener.InstrumentPublished = static (instrument, self) =>
        {
            if (instrument is { Meter.Name: "Wetware", Name: "wetware.raft.leading" })
            {
                self.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<long>((_, value, tags, _) => leading[(string)tags[0].Value!] = value);
        listener.Start();
        await group.StartAllAsync();
        await group.SwapAsync(0, 1);
        var first = Array.IndexOf(group.Addresses, group.Members[0].Leader);
        var witness = group.Members[(first + 1) % 3];
        var third = (first + 2) % 3;
        ConcurrentQueue<string?> leaders = new();
        witness.LeaderChanged += (_, leader) => leaders.Enqueue(leader);
        var term = group.Members[first].Status.Term;

        await group.Members[first].DisposeAsync();
        await group.SwapAsync(third, 2);
        await Eventually.TrueAsync(
            () => witness.Leader is { } leader && leaders.LastOrDefault() == leader && leader != group.Addresses[first],
            () => "an event"
        );
        var status = group.Members[Array.IndexOf(group.Addresses, witness.Leader)].Status;
        Assert.True(status.Term > term && status.LastIndex >= status.CommitIndex && status.CommitIndex >= status.AppliedIndex);
        Assert.Equal(witness.Leader, Assert.Single(status.Members, static one => one.Role == RaftRole.Leader).Address);
        Assert.Contains("Role = Leader", status.ToString(), StringComparison.Ordinal);
        Assert.True(status.Members.Single(one => one.Address == group.Addresses[first]) is { Role: RaftRole.Voter, Lag: > 0 });
        Assert.Null(group.Members[first].Status.Leader);

        listener.RecordObservableInstruments();
        Assert.Equal(1, leading[status.Leader!]);
        Assert.DoesNotContain(group.Addresses[first], leading.Keys);
    }

    private static async Task RefusedAsync(string text, Func<Task> call) =>
        Assert.Contains(text, (await Assert.ThrowsAnyAsync<WetwareException>(call)).Message, StringComparison.Ordinal);
}
