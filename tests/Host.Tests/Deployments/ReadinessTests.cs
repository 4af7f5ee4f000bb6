using Microsoft.Extensions.Diagnostics.HealthChecks;
using Wetware.Host.Tests.Machines;
using Wetware.Protocol.Health;

namespace Wetware.Host.Tests.Deployments;

/// <summary>A copy of an application reports ready only when a rollout can safely stop the next copy.</summary>
[Long]
[Simulated]
public sealed class ReadinessTests : IAsyncDisposable
{
    private readonly HostedNodes _copies = new();

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => _copies.DisposeAsync();

    [Fact]
    public async Task A_copy_with_a_new_disk_is_ready_only_with_its_data_and_its_votes()
    {
        _copies.Cluster.Common = _copies.Cluster.Common with { SnapshotBytesPerSecond = 2 << 20 };
        await _copies.UpAsync(0, 1, 2);
        await _copies[0].Session.Groups.GrowAsync(3, replicas: 3, TimeSpan.FromMinutes(1), Limit);
        await _copies[0].Session.GrowAsync(4000000);
        await _copies[0].Session.DoAsync("add 7");
        for (var copy = 0; copy < 3; copy++)
        {
            var former = _copies.IdOf(copy);
            await _copies.StopAsync(copy);
            Directory.Delete(_copies.Cluster.Data(copy), recursive: true);
            await _copies.UpAsync(copy);
            Assert.Equal(3, _copies[copy].Groups.Count(group => group.Voters.Contains(group.Node) && !group.Voters.Contains(former)));
        }

        Assert.Equal("7", await _copies[0].Session.SumAsync());
    }

    [Fact]
    public async Task A_copy_is_not_ready_while_its_machine_starts_and_the_probe_does_not_wait_for_it()
    {
        using var created = new ManualResetEventSlim();
        await _copies.UpAsync(0, 1, 2);
        _copies.Cluster.Common = _copies.Cluster.Common.Hosting(() =>
        {
            created.Wait(CancellationToken.None);
            return new ScriptedMachine();
        });
        await _copies.StartCopyAsync(3);
        await _copies.UntilAsync(() => _copies[3].Conditions is [{ Kind: ConditionKind.MachineBehind }]);
        Assert.Equal(HealthStatus.Unhealthy, await _copies.HealthAsync(3, "ready"));
        created.Set();
        await _copies.UntilAsync(() => _copies[3].IsReady);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_rollback_after_the_switch_stops_at_its_first_copy(bool hasNewDisk)
    {
        _copies.Cluster.Common = _copies.Cluster.Common.Hosting(version: 2);
        await _copies.UpAsync(0, 1, 2);
        await _copies.StopAsync(hasNewDisk ? [] : [0]);
        _copies.Cluster.Common = _copies.Cluster.Common.Hosting(version: 1);
        var copy = hasNewDisk ? 3 : 0;
        await _copies.StartCopyAsync(copy);
        await _copies.UntilAsync(async () =>
        {
            Assert.Equal(HealthStatus.Unhealthy, await _copies.HealthAsync(copy));
            return Has(copy, ConditionKind.MachineOutdated) && await _copies.HealthAsync(copy, "traffic") == HealthStatus.Degraded;
        });
        Assert.False(_copies[copy].IsReady);
    }

    [Fact]
    public async Task A_running_copy_turns_unready_while_its_machine_works_elsewhere()
    {
        await _copies.UpAsync(0);
        _copies.Cluster.Common = _copies.Cluster.Common.Hosting(static () => new ScriptedMachine { Throws = true });
        await _copies.UpAsync(1, 2);
        await _copies[0].Session.DoAsync("poison");
        await _copies.UntilAsync(() => !_copies[1].IsReady && !_copies[2].IsReady);
        var stopped = Assert.Single((await _copies[1].Session.StatusAsync(Limit))[1].Conditions, static one =>
            one.Kind == ConditionKind.MachineStopped
        );
        Assert.Equal(("sum", _copies.IdOf(1)), (stopped.Subject.Name, stopped.Replica));
        Assert.Contains(stopped, _copies[1].Conditions);
        await _copies.UntilAsync(async () =>
            (await _copies[1].Session.Members.CanStopAsync(_copies.IdOf(0), Limit)).Risks is [var risk]
            && risk.Message.Contains("only working replica", StringComparison.Ordinal)
        );

        // Once the last working replica stops, all remaining instances have the same fault, so they count as degraded but ready.
        await _copies.StopAsync(0);
        await _copies.UntilAsync(async () => await _copies.HealthAsync(1) == HealthStatus.Degraded && _copies[2].IsReady);
        Assert.True(Has(1, ConditionKind.MachineStopped));
    }

    private bool Has(int copy, ConditionKind kind) => _copies[copy].Conditions.Any(one => one.Kind == kind);
}
