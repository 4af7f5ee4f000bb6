using Wetware.Cli.Tests.Disks;
using Wetware.Cli.Tests.Programs;
using Wetware.Core;
using static Wetware.Cli.Tests.Contract.ContractTests;
using static Wetware.Core.FailureReason;

namespace Wetware.Cli.Tests.Contract;

/// <summary>The guarantees during faults, through the embedded session, a client, HTTP and ww.</summary>
[Long]
public sealed class FaultContractTests
{
    [Fact]
    public async Task The_death_of_the_leader_fails_no_call_and_repeats_none()
    {
        await using var entries = new Entries();
        await entries.InitializeAsync();
        var kill = entries.Together(() =>
            entries.Cluster.KillAsync(
                entries.Cluster.Nodes.Where(node => node != entries.Node).MaxBy(static node => node.Groups[0].IsLeader)!
            )
        );
        await entries.EachAsync<Entry>(
            async (entry, name) =>
            {
                var program = entry as ProgramEntry ?? entries.Embedded;
                await program.PublishOnceAsync(name, "before", name);
                await program.PutAsync(name, "before");
                var (token, sum) = (await program.PassLockAsync(name, 0), await program.ExecuteAsync("a", name + "m"));
                await using var watch = entry.WatchAsync(name).GetAsyncEnumerator();
                Assert.Equal("before", await NextAsync(watch));
                await kill();
                await Task.WhenAll(entry.PublishAsync(name, "after"), entry.PutAsync(name, "after"), entry.GetAsync(name));
                Assert.Equal("after", await NextAsync(watch));
                Assert.Equal(
                    (0UL, sum),
                    (await program.PublishOnceAsync(name, "before", name), await program.ExecuteAsync("a", name + "m"))
                );
                Assert.Equal("before", await entry.TakeAsync(name));
                Assert.True(await entry.PassLockAsync(name, 0) > token);
                Assert.True(await entries.StatsAsync(name) is { Accepted: 2, Acked: 1 });
            }
        );
    }

    [Fact]
    public async Task Without_a_quorum_every_call_and_every_stream_fails()
    {
        await using var entries = new Entries();
        await entries.InitializeAsync();
        var kill = entries.Together(async () =>
        {
            foreach (var node in entries.Cluster.Nodes.Where(node => node != entries.Node))
            {
                await entries.Cluster.KillAsync(node);
            }
        });
        await entries.EachAsync<Entry>(
            async (entry, name) =>
            {
                await entries.Embedded.CommitAsync(new(PublishTo: name, Create: name));
                await using var watch = entry.WatchAsync(name).GetAsyncEnumerator();
                await using var reader = entry.FollowAsync(name, 0).GetAsyncEnumerator();
                Assert.Equal(await NextAsync(watch), await NextAsync(reader));
                await kill();
                Task[] reads = [NextAsync(watch), NextAsync(reader), entry.GetAsync(name)];
                Task[] writes =
                [
                    entry.PublishAsync(name, "x"),
                    entry.PutAsync(name, "x"),
                    entry.PassLockAsync(name, 0),
                    (entry as ProgramEntry ?? entries.Embedded).ExecuteAsync("x"),
                ];
                await Task.WhenAll([
                    .. reads.Select(read => entry.FailsAsync(read, Unavailable)),
                    .. writes.Select(write => entries.Embedded.FailsAsync(write, Unavailable, OutcomeUnknown)),
                ]);
            }
        );
    }

    [Fact]
    public async Task A_watch_at_an_isolated_node_gets_the_change_or_fails()
    {
        await using var entries = new Entries();
        await entries.InitializeAsync();
        var isolate = entries.Together(() => Task.Run(() => entries.Cluster.Partition(entries.Node)));
        var majority = new SessionEntry(entries.Cluster.Nodes.First(node => node != entries.Node).Session);
        await entries.EachAsync<Entry>(
            async (entry, name) =>
            {
                await majority.PutAsync(name, "old");
                await using var watch = entry.WatchAsync(name).GetAsyncEnumerator();
                Assert.Equal("old", await NextAsync(watch));
                await isolate();
                await majority.PutAsync(name, "new");
                if (entry is HttpEntry || entry == entries.Embedded)
                {
                    await entry.FailsAsync(NextAsync(watch), Unavailable);
                }
                else
                {
                    Assert.Equal("new", await NextAsync(watch));
                }
            }
        );
    }

    [Fact]
    public async Task A_full_disk_is_exhausted_and_lets_repeats_acks_and_purges_pass()
    {
        using var folder = new Folder();
        using var disk = new SmallDisk(folder.File("disk"));
        await using var entries = new Entries { Folder = Path.Combine(disk.Path, "data") };
        await entries.InitializeAsync();
        var fill = entries.Together(async () =>
        {
            var ballast = await entries.NewQueueAsync();
            await disk.FillAsync(TestContext.Current.CancellationToken);
            await Assert.ThrowsAnyAsync<WetwareException>(async () =>
            {
                while (true)
                {
                    await entries.Embedded.PublishAsync(ballast, new string('x', 100_000));
                }
            });
        });
        await entries.EachAsync<Entry>(
            async (entry, name) =>
            {
                var program = entry as ProgramEntry ?? entries.Embedded;
                await program.PublishOnceAsync(name, "first", name);
                await program.PublishAsync(name, "second");
                await fill();
                await Task.WhenAll(
                    entry.FailsAsync(entry.PublishAsync(name, "x"), Exhausted),
                    entry.FailsAsync(entry.PutAsync(name, "x"), Exhausted),
                    entry.FailsAsync(entry.PassLockAsync(name, 0), Exhausted),
                    program.FailsAsync(program.ExecuteAsync("x"), Exhausted)
                );
                Assert.Equal(0UL, await program.PublishOnceAsync(name, "first", name));
                Assert.Equal("first", await entry.TakeAsync(name));
                await entry.PurgeAsync(name);
                Assert.True(await entries.StatsAsync(name) is { Accepted: 2, Acked: 1, Open: 0 });
            }
        );
    }
}
