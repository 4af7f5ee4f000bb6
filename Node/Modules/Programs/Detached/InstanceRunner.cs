using System.Text;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Text;
using Wetware.Host.Modules;
using Wetware.Host.Services.Processes;
using Wetware.Protocol.Wire;

namespace Wetware.Host.Services.Detached;

/// <summary>
/// Keeps one instance of a detached program (one that outlives its starter) running on this node, until its specification changes or its
/// lock is lost. Only the instances of a program with a fixed count have a lock, which keeps each on one node at a time.
/// </summary>
internal sealed class InstanceRunner(
    Slot slot,
    ModuleContext node,
    ProgramStore store,
    InstanceLauncher launcher,
    OutputTail output,
    Action changed
)
{
    private static readonly TimeSpan s_namingMax = TimeSpan.FromSeconds(2);

    private readonly SlotLock? _lock = slot.HasLock ? new(slot, node.Peer, store, node.Commands, node.Time) : null;
    private volatile ProgramInstance _state = new();
    private volatile bool _isFolderFull;
    private Task _reporting = Task.CompletedTask;

    public Slot Slot => slot;

    /// <summary>
    /// Runs the instance until <c>stop</c> is cancelled or the lock is lost. If the instance has a lock, this also returns when the lock
    /// cannot be taken, or after repeated failures to start.
    /// </summary>
    public async Task RunAsync(ProgramSurvey survey, CancellationToken stop)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(stop, _lock?.Lost ?? default);
        try
        {
            if (_lock is null || await _lock.TryAcquireAsync(survey.ReportOf(slot).Revision, stop).ConfigureAwait(false))
            {
                var before = survey.StateOf(slot) ?? new() { Index = slot.Index, Revision = slot.Program.Revision };
                _state = before with
                {
                    State = ProgramState.Pending,
                    Node = node.Peer,
                    Process = before.Process with { Node = node.Server },
                    FencingToken = _lock?.FencingToken ?? 0,
                };
                await RepeatAsync(ending.Token).ConfigureAwait(false);
            }
        }
        catch (Exception failure) when (failure is OperationCanceledException or WetwareException)
        {
            Note(
                stop.IsCancellationRequested ? "stopped"
                : ending.IsCancellationRequested ? "stopped: its lock is lost"
                : $"cannot take its lock: {failure.Message}"
            );
            await Task.Delay(Limits.BlockedBackoffMax, ending.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        finally
        {
            if (_lock is not null)
            {
                await _lock.DisposeAsync().ConfigureAwait(false);
            }

            changed();
        }
    }

    /// <summary>
    /// Writes the state of the instance to the cluster if the stored one differs. If the write fails, the supervisor's next round repeats
    /// it.
    /// </summary>
    public void Report(ProgramSurvey survey, CancellationToken stop)
    {
        var (stored, revision) = survey.ReportOf(slot);
        var state = _state with { IsFolderFull = _isFolderFull };
        if (_reporting.IsCompleted && state.State != ProgramState.Pending && state != stored && _lock?.IsHeld != false)
        {
            _reporting = TryAsync(store.ReportAsync(slot, state, revision, stop));
        }
    }

    private static async Task TryAsync(Task repeatedLater) => await repeatedLater.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private async Task RepeatAsync(CancellationToken stop)
    {
        // An instance with a lock gives up after several failed starts, so that another node can take the lock. That node may have what the
        // start needs.
        for (var blocked = 0; _lock is null || blocked < Limits.FailuresMax; )
        {
            try
            {
                await RunOnceAsync(stop).ConfigureAwait(false);
                blocked = 0;
            }
            catch (Exception failure) when (failure is WetwareException or IOException or UnauthorizedAccessException)
            {
                stop.ThrowIfCancellationRequested();
                End(ProgramState.Blocked, $"cannot start: {ProcessEnd.Printable(failure.Message)}");
                blocked++;
            }

            // A finished instance keeps its lock until its state is stored, so that no other node runs it again.
            var most = blocked > 0 ? Limits.BlockedBackoffMax : Limits.BackoffMax;
            var backoff = Limits.BackoffMin * Math.Min(Math.Pow(2, _state.Failures - 1), most / Limits.BackoffMin);
            await Task.Delay(_state.IsFinished ? Timeout.InfiniteTimeSpan : backoff, stop).ConfigureAwait(false);
        }
    }

    private async Task RunOnceAsync(CancellationToken stop)
    {
        _isFolderFull = false;
        var run = await launcher.StartAsync(slot, _lock, output, SetFolderFull, stop).ConfigureAwait(false);
        await using (run.ConfigureAwait(false))
        {
            using var ending = CancellationTokenSource.CreateLinkedTokenSource(stop, run.Owner.Changed);
            await WatchAsync(run, run.Process.Completion.WaitAsync(ending.Token)).ConfigureAwait(false);
        }

        stop.ThrowIfCancellationRequested();
        var end = await run.Process.Completion.ConfigureAwait(false);
        var isSuccess = end is { Ending: Ending.Exited, ExitCode: 0 };
        if (run.Owner.Changed.IsCancellationRequested && !isSuccess)
        {
            End(ProgramState.Restarting, "stopped: the rights of its owner have changed");
            return;
        }

        output.Add(end.Results.Length > 0 ? Encoding.UTF8.GetBytes(end.Results + "\n") : []);
        var state = (slot.Program.Spec.Restart, isSuccess) switch
        {
            (ProgramRestart.Always, _) or (ProgramRestart.OnFailure, false) => ProgramState.Restarting,
            (_, true) => ProgramState.Completed,
            _ => ProgramState.Failed,
        };
        End(
            state,
            end.Ending switch
            {
                Ending.Exited => $"exited with code {end.ExitCode}",
                Ending.Killed => "was killed",
                _ => $"trapped: {end.Reason}",
            },
            hasFailed: !isSuccess
        );
    }

    private async Task WatchAsync(InstanceLauncher.Run run, Task ended)
    {
        var naming = TryAsync(launcher.NameAsync(slot, run, _lock));
        await ((Task)Task.WhenAny(naming, ended)).WaitAsync(s_namingMax).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var before = _state.State == ProgramState.Blocked ? _state with { Failures = 0, Reason = "" } : _state;
        Enter(
            before with
            {
                State = ProgramState.Running,
                Process = new(node.Server, run.Process.Pid),
                Restarts = before.Process.Process == 0 ? 0 : before.Restarts + 1,
            }
        );
        while (true)
        {
            await ended.WaitAsync(Limits.StableAfter).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (ended.IsCompleted)
            {
                return;
            }

            _state = _state with { Failures = 0, HasFailed = false };

            // The process's name is registered again, because it expires if this node cannot reach the cluster for several seconds.
            naming = naming.IsCompleted ? TryAsync(launcher.NameAsync(slot, run, _lock)) : naming;
        }
    }

    private void End(ProgramState state, string reason, bool hasFailed = false)
    {
        if ((state, reason) != (_state.State, _state.Reason))
        {
            Note(reason);
        }

        Enter(_state with { State = state, Reason = reason, Failures = _state.Failures + 1, HasFailed = hasFailed });
    }

    private void Enter(ProgramInstance state)
    {
        // The time is rounded to milliseconds, like the stored one. Otherwise, Report would never find this state equal to the
        // stored one.
        _state = state with { Since = DateTimeOffset.FromUnixTimeMilliseconds(node.Time.GetUtcNow().ToUnixTimeMilliseconds()) };
        changed();
    }

    private void SetFolderFull(bool isFull)
    {
        _isFolderFull = isFull;
        if (isFull)
        {
            Write($"the private folder is full ({SizeText.Format(slot.Program.Spec.FolderBytes)})");
        }
    }

    private void Note(string text)
    {
        Log.ProgramChanged(node.Logger, slot.Name, text);
        Write($"{node.Time.GetUtcNow():u} {text}");
    }

    private void Write(string text) => output.Add(Encoding.UTF8.GetBytes($"ww: {text}\n"));
}
