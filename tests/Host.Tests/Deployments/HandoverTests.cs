using Wetware.Core;
using Wetware.Host.Tests.Machines;
using Wetware.Protocol.Health;

namespace Wetware.Host.Tests.Deployments;

/// <summary>Copies come and go, and every group keeps its quorum.</summary>
[Long]
[Simulated]
public sealed class HandoverTests : IAsyncDisposable
{
    private readonly HostedNodes _copies = new();

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => _copies.DisposeAsync();

    [Theory]
    [InlineData(3, false)]
    [InlineData(3, true)]
    [InlineData(1, true)]
    public async Task A_surge_deployment_replaces_all_copies(int count, bool leaves)
    {
        _copies.Cluster.Common = _copies.Cluster.Common with { LeaveOnStop = leaves };
        await _copies.UpAsync([.. Enumerable.Range(0, count)]);
        for (var old = 0; old < count; old++)
        {
            await _copies[old].Session.DoAsync("add 1");
            await _copies.UpAsync(old + count);
            await _copies.StopAsync(old);
            await AssertVotersAsync([.. Enumerable.Range(old + 1, count)]);
        }

        Assert.Equal($"{count}", await _copies[count].Session.SumAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_groups_of_queues_survive_a_surge_deployment(bool leaves)
    {
        _copies.Cluster.Common = _copies.Cluster.Common with { LeaveOnStop = leaves, Machines = [] };
        await _copies.UpAsync(0, 1, 2);
        await _copies[0].Session.Groups.GrowAsync(4, replicas: 3, TimeSpan.FromMinutes(1), Limit);
        for (var old = 0; old < 3; old++)
        {
            await _copies.UpAsync(old + 3);
            await _copies.StopAsync(old);
        }

        await _copies.UntilAsync(async () =>
            (await _copies[5].Session.Groups.ListAsync(Limit)).Count(static group => group.Leader != NodeId.None) == 4
        );
        await (leaves ? AssertVotersAsync(3, 4, 5) : Task.CompletedTask);
    }

    [Fact]
    public async Task Copies_that_leave_scale_from_one_to_five_and_back_and_can_return()
    {
        _copies.Cluster.Common = _copies.Cluster.Common with { LeaveOnStop = true };
        await _copies.UpAsync(0, 1, 2, 3, 4);
        Assert.Equal(5, _copies[4].Groups[0].Voters.Length);
        await _copies[4].Session.DoAsync("add 1");
        await _copies.StopAsync(0, 1);
        await AssertVotersAsync(2, 3, 4);
        await _copies.StopAsync(2, 3);
        await AssertVotersAsync(4);
        Assert.Single(await _copies[4].Session.Members.ListAsync(Limit));
        Assert.False((await _copies[4].Session.Members.CanStopAsync(_copies.IdOf(4), Limit)).CanStop);
        await _copies.UpAsync(0, 5);
        await AssertVotersAsync(0, 4, 5);
        Assert.Equal("2", await _copies[0].Session.DoAsync("add 1"));
    }

    [Fact]
    public async Task Without_a_spare_a_restart_moves_nothing_and_the_next_copy_must_wait()
    {
        await _copies.UpAsync(0, 1, 2);
        var (stopped, members) = (_copies.IdOf(0), _copies[1].Session.Members);
        await _copies.StopAsync(0);
        Assert.Equal(2, _copies[1].Groups.Count(group => group.Voters.Contains(stopped)));
        Assert.Equal(
            [1UL, 2UL],
            (await members.CanStopAsync(_copies.IdOf(2), Limit)).Risks.Select(static risk => risk.Subject.Group.Value)
        );
        await _copies.UntilAsync(() => _copies[1].Conditions is [{ Kind: ConditionKind.VoterDown } down] && down.Replica == stopped);
        await _copies.UpAsync(0);
        await _copies.UntilAsync(async () => (await members.CanStopAsync(_copies.IdOf(2), Limit)).CanStop);
        Assert.Equal(
            FailureReason.NotFound,
            (await Assert.ThrowsAnyAsync<WetwareException>(() => members.CanStopAsync(new(7), Limit))).Reason
        );
    }

    [Fact]
    public async Task A_handover_that_runs_out_of_time_says_what_is_at_risk()
    {
        _copies.Cluster.Common = _copies.Cluster.Common with { LeaveOnStop = true, SnapshotBytesPerSecond = 1 << 20 };
        await _copies.UpAsync(0);
        await _copies[0].Session.GrowAsync(60000000);
        await _copies.StartCopyAsync(1);
        await _copies.UntilAsync(() => _copies[0].Groups[1].Learners.Length == 1);
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(5));
        await _copies.StopWithinAsync(0, timeout.Token);
        Assert.Contains(_copies.HostWarnings.Lines, static line =>
            line.Contains("group 2 needs 1 of its 1 voters, and has 0 ready", StringComparison.Ordinal)
        );
    }

    [Fact]
    public async Task A_scale_in_that_keeps_its_voters_is_a_warning_and_so_is_the_stop_that_costs_the_majority()
    {
        _copies.Cluster.Common = _copies.Cluster.Common with { Machines = [] };
        await _copies.UpAsync(0, 1, 2, 3, 4);
        await _copies.UntilAsync(() => Enumerable.Range(0, 5).All(copy => _copies[copy].Groups[0] is { Voters.Length: 5, IsJoint: false }));
        await _copies.StopAsync(3, 4);
        await _copies.UntilAsync(() =>
            _copies[2].IsReady
            && _copies[2].Conditions.Any(static one => one is { Kind: ConditionKind.VoterDown, Severity: ConditionSeverity.Warning })
        );
        await _copies.StopAsync(2);
        Assert.Contains(_copies.HostWarnings.Lines, static line => line.Contains("needs 3 of its 5 voters", StringComparison.Ordinal));
    }

    private async Task AssertVotersAsync(params int[] copies) =>
        Assert.All(await _copies[copies[0]].Session.Groups.ListAsync(Limit), group =>
            Assert.Equal(copies.Select(_copies.IdOf).Order(), group.Voters.Order())
        );
}
