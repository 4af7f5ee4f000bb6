using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Consensus;
using Wetware.Host.Platform.Loops;
using Wetware.Host.Replication;
using Wetware.Host.Services.Machines.Runner;
using Wetware.Protocol;
using Wetware.Protocol.Machines;

namespace Wetware.Host.Services.Machines;

/// <summary>
/// Checks whether this node's build runs an application's state machine correctly: once after the start, before a rollout may continue, and
/// then regularly. At each checkpoint, which is a log entry, the replicas compare checksums of their results. Safe for concurrent use.
/// </summary>
internal sealed class MachineChecks : IDisposable
{
    /// <summary>
    /// Milliseconds from a change of the machine's results until the leader proposes a checkpoint. Followers wait twice as long, in case
    /// the leader's machine has stopped.
    /// </summary>
    private const long CheckpointMilliseconds = 2_000;

    /// <summary>Milliseconds between two trial snapshots of a machine that could not save its state.</summary>
    private const long TrialMilliseconds = 30_000;

    /// <summary>
    /// How long to wait for a majority of the replicas to report their checksums. The other replicas may have stopped, and never report.
    /// </summary>
    private static readonly TimeSpan s_reportTimeout = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(250);

    private readonly RaftLoop _loop;
    private readonly GroupReplica _replica;
    private readonly MachineSlot _slot;
    private readonly OtherReplicas _others;
    private readonly ILogger _logger;
    private readonly BackgroundJob _checking;
    private readonly BackgroundJob _comparing;
    private readonly BackgroundJob _offering;

    // Guards the last observed progress, and the time of the first change since the last checkpoint.
    private readonly Lock _gate = new();
    private MachineProgress _seen;
    private long? _changedAt;
    private LogIndex _reported;
    private long? _trialAt;

    public MachineChecks(RaftLoop loop, GroupReplica replica, MachineSlot slot, OtherReplicas others, ILogger logger)
    {
        _loop = loop;
        _replica = replica;
        _slot = slot;
        _others = others;
        _logger = logger;
        _checking = new($"the checks of the machine in group {replica.Group.Id}", s_interval, CheckAsync, loop.Jobs);
        _comparing = new($"the comparisons of the machine in group {replica.Group.Id}", s_interval, CompareAsync, loop.Jobs);
        _offering = new($"the offer of the state of the machine in group {replica.Group.Id}", s_interval, OfferAsync, loop.Jobs);
    }

    private RaftGroup Group => _replica.Group;

    private MachineRunner? Working =>
        _slot.State is MachineRunner { Fault: null, IsLoaded: true, Liveness: < MachineLiveness.Hung } one ? one : null;

    /// <inheritdoc cref="MachineSlot.Watch"/>
    public void Observe(MachineRunner runner, in MachineProgress now)
    {
        MachineProgress before;
        bool wakes;
        lock (_gate)
        {
            before = _seen;
            _seen = now;
            wakes = now.Checkpoint != before.Checkpoint;
            _changedAt = wakes ? null : _changedAt;
            if (now.HasChanged)
            {
                wakes |= _changedAt is null;
                _changedAt ??= _loop.Now;
            }
        }

        if (wakes || runner.HasExpiredRecords)
        {
            _comparing.Wake();
        }

        if (runner.Offered is not null)
        {
            _offering.Wake();
        }

        if (!runner.IsChecked || (runner.NeedsTrial && _trialAt is null))
        {
            _checking.Wake();
        }

        if (now.Divergence is { } divergence && before.Divergence is null)
        {
            Health.DigestMismatches.Count.Add(1);
            Health.DigestMismatches.Log(_logger, Group.Id.Value, DivergenceAdvice.Refusal(_slot.Name, divergence));
        }
    }

    /// <summary>
    /// Proposes a checkpoint, at which the voters record the checksums of their results in the log. Then waits briefly until this replica's
    /// checksum has been compared.
    /// </summary>
    /// <returns>False if the group has not accepted the checkpoint, so that it should be tried again.</returns>
    public async Task<bool> CheckpointAsync(CancellationToken stop)
    {
        if (Working is not { Latest.MayReport: true } runner || _replica.AwaitsRaise)
        {
            return true;
        }

        var retry = new Retry(s_interval / 10, _loop.Time) { Timeout = s_reportTimeout };
        var outcome = await ProposeAsync(NewCheckpoint(runner), stop).ConfigureAwait(false);
        while (outcome.Kind == OutcomeKind.Committed && Working == runner && runner.Latest.Decided < outcome.Index && !retry.HasExpired)
        {
            await retry.DelayAsync(stop).ConfigureAwait(false);
            if (Abstains(runner) && runner.Latest is var now && now.Checkpoint > outcome.Index && now.Decided < outcome.Index)
            {
                // The group has two voters, and the other one has proposed a later checkpoint, which replaces this one. That checkpoint
                // needs the checksums of both voters, but this replica reports none while it starts. So propose a new one.
                await Task.Delay(s_interval, _loop.Time, stop).ConfigureAwait(false);
                outcome = await ProposeAsync(NewCheckpoint(runner), stop).ConfigureAwait(false);
            }
        }

        return outcome.Kind is OutcomeKind.Committed or OutcomeKind.Refused;
    }

    /// <summary>
    /// Whether the machine has applied the whole log of a ready replica, with the results that the log records, and has read each command.
    /// </summary>
    public async Task<bool> HasReplayedAsync(CancellationToken stop)
    {
        try
        {
            return Working is { } runner
                && await runner.CallAsync(static core => core is { Doubt: null, Unreadable: null }).WaitAsync(stop).ConfigureAwait(false);
        }
        catch (WetwareException)
        {
            // The machine has stopped, which its health condition reports.
            return false;
        }
    }

    public void Dispose()
    {
        _ = _checking.DisposeAsync().AsTask();
        _ = _comparing.DisposeAsync().AsTask();
        _ = _offering.DisposeAsync().AsTask();
    }

    /// <summary>Proposes the state that all replicas are to adopt, and then the entry from which they are compared anew.</summary>
    private async Task<bool> OfferAsync(CancellationToken stop)
    {
        if (Working is not { Offered: { } offer } runner)
        {
            return false;
        }

        if (!runner.IsChecked)
        {
            // The rest of the log may show that the adoption is over.
            return true;
        }

        for (var offset = 0; offset < offer.State.Length; offset += StateAdoption.PartBytes)
        {
            var part = offer.State[offset..Math.Min(offer.State.Length, offset + StateAdoption.PartBytes)];
            var header = MachineRequests.AdoptedPart(offer.Asked, offset, isLast: offset + part.Length == offer.State.Length);
            if (!await CommitAsync(header.Encode(part.Span), stop).ConfigureAwait(false))
            {
                return false;
            }
        }

        _ = await CommitAsync(MachineRequests.Accept(Group.Topology.Voters.Length).Encode(), stop).ConfigureAwait(false);
        return false;
    }

    /// <summary>Proposes an entry that may be repeated, until it is committed or the time is up.</summary>
    private async Task<bool> CommitAsync(byte[] entry, CancellationToken stop)
    {
        var retry = new Retry(s_interval, _loop.Time) { Timeout = _replica.Timeout };
        while ((await ProposeAsync(entry, stop).ConfigureAwait(false)).Kind != OutcomeKind.Committed)
        {
            if (!await retry.TryAgainAsync(stop).ConfigureAwait(false))
            {
                return false;
            }
        }

        return true;
    }

    private async Task<bool> CheckAsync(CancellationToken stop)
    {
        if (Working is not { } runner)
        {
            _trialAt = null;
            return false;
        }

        if (!runner.IsChecked)
        {
            runner.IsChecked = Group.Topology.IsReady && !_replica.AwaitsRaise && await CheckStartAsync(runner, stop).ConfigureAwait(false);
        }
        else if (runner.Saver.IsInDoubt || (runner.Saver.Fault is not null && _loop.Now >= _trialAt))
        {
            await runner.TrySnapshotAsync().WaitAsync(stop).ConfigureAwait(false);
            _trialAt = null;
        }

        _trialAt = runner.Saver.Fault is null ? null : _trialAt ?? (_loop.Now + TrialMilliseconds);
        return !runner.IsChecked || runner.NeedsTrial;
    }

    /// <returns>Whether the start checks have finished, whether or not they found a fault.</returns>
    private async Task<bool> CheckStartAsync(MachineRunner runner, CancellationToken stop)
    {
        try
        {
            await _loop.ReadAsync(Group.Id, s_reportTimeout, onLoop: null).ConfigureAwait(false);
            if (runner.Validator is not null)
            {
                await _others.CompareBuildsAsync(runner).ConfigureAwait(false);
            }

            var isNew = runner.CallAsync(core => core.Commands == 0 && core.Version == runner.Registration.Version);
            if (await isNew.WaitAsync(stop).ConfigureAwait(false))
            {
                var initial = await runner.CallAsync(static core => core.NewInitialState()).WaitAsync(stop).ConfigureAwait(false);
                return initial is null
                    || await ProposeAsync(initial, stop).ConfigureAwait(false) is { Kind: OutcomeKind.Committed or OutcomeKind.Refused };
            }

            if (!await CheckpointAsync(stop).ConfigureAwait(false))
            {
                return false;
            }

            if (runner.Registration.VerifiedSnapshotBytesMax > 0)
            {
                await runner.TrySnapshotAsync().WaitAsync(stop).ConfigureAwait(false);
            }

            return Working == runner;
        }
        catch (WetwareException)
        {
            // The group has lost its leader, or the machine has failed. Other health conditions report both.
            return false;
        }
    }

    private async Task<bool> CompareAsync(CancellationToken stop)
    {
        if (_slot.State is not MachineRunner { Fault: null, Latest: { MayReport: true } progress } runner)
        {
            return false;
        }

        if (Working != runner || _replica.AwaitsRaise || Group.Topology is not { IsReady: true } status)
        {
            return true;
        }

        if (
            progress.Checkpoint != _reported
            && (!status.Voters.Contains(status.Node) || Abstains(runner) || await ReportAsync(runner, stop).ConfigureAwait(false))
        )
        {
            _reported = progress.Checkpoint;
        }

        if (runner is { NeedsSave: true, CanCapture: true })
        {
            _ = _loop.Post(
                new RaftEvent(RaftEventKind.Call, Group.Id) { Subject = () => Group.Snapshots.Want(progress.Applied, static _ => { }) }
            );
        }

        if (TakeDue(status.IsLeader, runner))
        {
            await ProposeAsync(NewCheckpoint(runner, maySkipState: true), stop).ConfigureAwait(false);
        }

        lock (_gate)
        {
            return _changedAt is not null || progress.Checkpoint != _reported || progress.HasSkippedState;
        }
    }

    /// <summary>Whether a comparison is due. A checkpoint whose proposal is lost becomes due again.</summary>
    private bool TakeDue(bool isLeader, MachineRunner runner)
    {
        lock (_gate)
        {
            if (_seen.HasSkippedState && runner.Stalls.AllowsDigest)
            {
                // The states are compared even if no further command comes.
                _changedAt ??= _loop.Now;
            }

            var isDue = runner.IsChecked && _loop.Now - _changedAt >= (isLeader ? 1 : 2) * CheckpointMilliseconds;
            if (isDue)
            {
                _changedAt = _loop.Now;
            }

            return isDue;
        }
    }

    private async Task<bool> ReportAsync(MachineRunner runner, CancellationToken stop)
    {
        var self = Group.Topology.Node;
        var report = await runner.CallAsync(core => core.Comparison?.NewReport(self)).WaitAsync(stop).ConfigureAwait(false);
        return report is null || (await ProposeAsync(report, stop).ConfigureAwait(false)).Kind == OutcomeKind.Committed;
    }

    /// <summary>
    /// Whether this replica reports no checksum at checkpoints. If a group has only two voters and their checksums differ, neither has a
    /// majority. So a voter that is still in its start checks abstains, and the other voter's checksum counts as the right one.
    /// </summary>
    private bool Abstains(MachineRunner runner) =>
        !runner.IsChecked && Group.Topology is { Voters.Length: 2 } status && status.Voters.Contains(status.Node);

    /// <summary>The proposer decides whether the states are hashed, because only digests at the same entry can be compared.</summary>
    private byte[] NewCheckpoint(MachineRunner runner, bool maySkipState = false)
    {
        var voters = Abstains(runner) ? 1 : Group.Topology.Voters.Length;
        var level = Group.Status.Level;
        var skipsState = maySkipState && !runner.Stalls.AllowsDigest;
        return (skipsState ? MachineRequests.ResultCheckpoint(voters, level) : MachineRequests.Checkpoint(voters, level)).Encode();
    }

    private Task<Outcome> ProposeAsync(byte[] entry, CancellationToken stop) => _replica.ProposeAsync(entry, default, stop).AsTask();
}
