using Wetware.Capnp;
using Wetware.Core;
using Wetware.Host.Control.Readiness;
using Wetware.Host.Health;
using Wetware.Host.Platform.Loops;
using Wetware.Protocol;
using Wetware.Protocol.Health;

namespace Wetware.Host.Tests.Deployments;

/// <summary>The verdicts that follow from conditions.</summary>
public sealed class ConditionTests
{
    private static readonly NodeId s_self = new(1);
    private static readonly GroupStatus s_other = new()
    {
        Group = new(2),
        Node = new(2),
        Leader = new(2),
        IsReady = true,
    };

    [Theory]
    [InlineData(ConditionKind.MachineStopped)]
    [InlineData(ConditionKind.MachineHung)]
    [InlineData(ConditionKind.MachineDiverged)]
    [InlineData(ConditionKind.MachineSaveFailed)]
    [InlineData(ConditionKind.MachineSnapshotInvalid)]
    [InlineData(ConditionKind.MachineOutdated)]
    public void A_broken_machine_stops_a_rollout_but_not_the_traffic_of_all_copies(ConditionKind kind)
    {
        var (gate, fault) = (new ReadinessGate(s_self), Fault(kind));
        Assert.False(gate.Judge([fault]).IsReady);
        Assert.Empty(gate.Judge([fault]).TrafficFaults);
        Assert.True(gate.Judge([]).IsReady);
        for (var survey = 0; survey < ReadinessGate.SurveysMin; survey++)
        {
            Assert.True(gate.Judge([fault]).IsReady);
            gate.Compare([fault], [s_other]);
        }

        Assert.False(gate.Judge([fault]).IsReady);
        gate.Compare([fault], [s_other with { Conditions = [fault with { Replica = s_other.Node }] }]);
        // When the first instance with a fix appears, the instances that still have the fault do not become unready at once.
        for (var survey = 0; survey <= ReadinessGate.SurveysMin; survey++)
        {
            Assert.True(gate.Judge([fault]).IsReady);
            gate.Compare([fault], [s_other]);
        }

        Assert.Equal(HealthState.NotReady, gate.Judge([fault]).State);
        Assert.DoesNotContain("secret", ConditionText.PublicReason(fault), StringComparison.Ordinal);
    }

    [Fact]
    public void The_fault_of_another_member_leaves_a_starting_copy_ready() =>
        Assert.True(new ReadinessGate(s_self).Judge([Fault(ConditionKind.DigestMismatch) with { Replica = s_other.Node }]).IsReady);

    [Fact]
    public void Each_kind_has_a_remedy_and_crosses_the_wire_and_a_later_kind_keeps_its_severity()
    {
        var known = Array.ConvertAll(Enum.GetValues<ConditionKind>(), Fault);
        var later = new HealthCondition((ConditionKind)999, default, "new") { Severity = ConditionSeverity.Critical };
        using var builder = new MessageBuilder();
        ConditionCodec.Write(builder.InitRoot<Protocol.Wire.GroupStatus.Builder>().InitConditions(known.Length + 1), [.. known, later]);
        using var reader = new MessageReader();
        reader.Open(builder.ToArray());
        Assert.Equal(
            known.Append(later with { Kind = ConditionKind.Unknown }),
            ConditionCodec.Read(reader.GetRoot<Protocol.Wire.GroupStatus.Reader>().Conditions)
        );
        Assert.Single(known, one => one.Remedy == later.Remedy);
    }

    [Fact]
    public async Task A_job_that_dies_is_logged_and_is_a_condition_unless_it_was_told_to_stop()
    {
        var log = new LogLines();
        var (jobs, stop) = (new JobSupervisor(log, TimeProvider.System), new CancellationToken(canceled: true));
        await jobs.WatchAsync("stopped", Task.FromCanceled(stop), stop);
        await jobs.WatchAsync("bug", Task.FromException(new InvalidOperationException("a test")), CancellationToken.None);
        await jobs.WatchAsync("timeout", Task.FromCanceled(stop), CancellationToken.None);
        Assert.Equal(
            ["bug", "timeout"],
            new HealthReport([.. jobs.Conditions]).Faults.Select(static one => one.Subject.Name).Order(StringComparer.Ordinal)
        );
        Assert.Equal(2, log.Written.Count);
    }

    [Fact]
    public async Task A_failed_round_is_a_warning_until_one_succeeds()
    {
        var (jobs, seen, done) = (
            new JobSupervisor(new LogLines(), TimeProvider.System),
            new List<ConditionSeverity?>(),
            new TaskCompletionSource()
        );
        await using var job = new BackgroundJob("a test", TimeSpan.FromMilliseconds(1), RunRoundAsync, jobs);
        job.Wake();
        await done.Task.WaitAsync(TestContext.Current.CancellationToken);
        Assert.Equal([null, ConditionSeverity.Warning, null], seen);

        Task<bool> RunRoundAsync(CancellationToken stop)
        {
            seen.Add(jobs.Conditions.SingleOrDefault()?.Severity);
            return seen.Count == 1
                ? throw new InvalidOperationException("a test")
                : Task.FromResult(seen.Count < 3 || !done.TrySetResult());
        }
    }

    [Theory]
    [InlineData(FailureReason.Unavailable, 10, 0)]
    [InlineData(FailureReason.Unavailable, 50, 1)]
    [InlineData(FailureReason.Storage, 1, 1)]
    public void A_job_warns_of_an_unavailable_group_only_if_that_lasts(FailureReason reason, int rounds, int warnings)
    {
        using var log = new Warnings();
        var jobs = new JobSupervisor(log, TimeProvider.System);
        for (var round = 1; round <= rounds; round++)
        {
            jobs.ReportRound("a test", new WetwareException(reason, "group 2 is being founded"), round);
        }

        Assert.Equal(warnings, log.Lines.Count);
    }

    [Fact]
    public void Work_that_is_not_retried_warns_at_once()
    {
        using var log = new Warnings();
        var failure = new WetwareException(FailureReason.Unavailable, "group 2 is being founded");
        new JobSupervisor(log, TimeProvider.System).ReportRound("a test", failure, rounds: 1, isRetried: false);
        Assert.Single(log.Lines);
    }

    private static HealthCondition Fault(ConditionKind kind) => new(kind, new(s_other.Group, "secret"), "secret") { Replica = s_self };
}
