using System.Collections.Concurrent;
using Wetware.Client;
using Wetware.Host.Modules;
using Wetware.Host.Platform.Loops;
using Wetware.Host.Services.Processes;

namespace Wetware.Host.Services.Detached;

/// <summary>
/// Makes this node run its share of the detached programs, which the cluster stores and keeps running. Each periodic round compares the
/// instances that run here with the programs in the node's own replica, and waits for no other node. So instances that need no cluster-wide
/// lock (those of programs without a fixed count) keep running, and restart, while the cluster has no quorum.
/// </summary>
internal sealed class ProgramSupervisor : IAsyncDisposable
{
    private readonly ModuleContext _node;
    private readonly ProgramStore _store;
    private readonly ProgramStore _replica;
    private readonly InstanceLauncher _launcher;
    private readonly ProgramSweeper _sweeper;
    private readonly SlotPlacement _placement;
    private readonly ProgramConditions _conditions = new();
    private readonly BackgroundJob _job;
    private readonly ConcurrentDictionary<(ulong Program, int Index), OutputTail> _outputs = new();
    private readonly Lock _lock = new();

    /// <summary>
    /// The runner of each instance, guarded by <c>_lock</c>. Invariant: an entry stays until its process has ended, so two processes never
    /// share a private folder.
    /// </summary>
    private readonly Dictionary<(string Name, int Index), Entry> _runners = [];
    private List<StoredProgram> _programs = [];
    private HashSet<ulong> _prepared = [];
    private (ulong Version, TimeSpan At) _read;
    private long? _started;

    public ProgramSupervisor(ModuleContext node, ProgramStore store, InstanceLauncher launcher, PrivateFolders folders)
    {
        _node = node;
        _store = store;
        _replica = new(node.OpenStaleKeys(ProgramStore.Service), store.Lean, node.Hosts);
        _launcher = launcher;
        _sweeper = new(node, store, folders, Runs);
        _placement = new(node.Peer);
        _job = new("detached programs", Limits.Round, RunRoundAsync, node.Jobs);
        node.AddConditions(() => _conditions.Current);
    }

    public void Wake() => _job.Wake();

    public byte[] OutputOf(StoredProgram program, int index) =>
        _outputs.GetValueOrDefault((program.Id, index))?.Read()
        ?? [.. "ww: it has not run since its node started, and earlier output is lost\n"u8];

    /// <summary>Stops all instances and releases their locks, so that other nodes take over at once.</summary>
    public async ValueTask DisposeAsync()
    {
        await _job.DisposeAsync().ConfigureAwait(false);
        await _sweeper.DisposeAsync().ConfigureAwait(false);
        Task[] ending;
        lock (_lock)
        {
            ending = [.. _runners.Values.Select(static entry => entry.Ended)];
        }

        await Task.WhenAll(ending).ConfigureAwait(false);
    }

    private bool Runs(ulong program)
    {
        lock (_lock)
        {
            return _runners.Values.Any(entry => entry.Runner.Slot.Program.Id == program);
        }
    }

    private async Task<bool> RunRoundAsync(CancellationToken stop)
    {
        if (_started is null)
        {
            // While the node was down, a program may have been removed, or its owner revoked. So read the current state first, which also
            // brings the local replica up to date.
            await _node.Accounts.RefreshAsync().ConfigureAwait(false);
            _started = _node.Time.GetTimestamp();
        }

        var now = _node.Time.GetElapsedTime(_started.Value);
        var version = await _replica.VersionAsync().ConfigureAwait(false);
        if (version != _read.Version || now - _read.At > Limits.Upkeep)
        {
            var before = _programs.Count;
            _programs = await _replica.ListAsync().ConfigureAwait(false);
            if (version != _read.Version || before != _programs.Count)
            {
                ForgetRemoved();
            }

            _read = (version, now);
        }

        var survey = await _replica.SurveyAsync(_node.RoutingTable).ConfigureAwait(false);
        var unstarted = _programs.Where(program =>
            survey.SlotsOf(program).Any(slot => survey.Describe(slot).State == ProgramState.Pending)
        );
        _store.Lean.Ask(unstarted.SelectMany(survey.NodesOf), _node.RoutingTable, stop);
        _conditions.Update(_programs, survey, now);
        lock (_lock)
        {
            stop.ThrowIfCancellationRequested();
            var eligible = _programs.FindAll(program => survey.NodesOf(program).Contains(_node.Peer));
            Review([.. eligible.Select(static program => program.Revision)], survey);
            StartMissing(eligible, survey, now, stop);
            return _programs.Count + _runners.Count > 0;
        }
    }

    private void ForgetRemoved()
    {
        var counts = _programs.ToDictionary(static program => program.Id, static program => Math.Max(1, program.Spec.Count));
        foreach (var key in _outputs.Keys.Where(key => key.Index >= counts.GetValueOrDefault(key.Program)))
        {
            _outputs.TryRemove(key, out _);
        }

        _sweeper.Wake();
    }

    private void Review(HashSet<ulong> revisions, ProgramSurvey survey)
    {
        foreach (var (key, (runner, stop, ended)) in _runners)
        {
            if (ended.IsCompleted)
            {
                _runners.Remove(key);
                stop.Dispose();
            }
            else if (revisions.Contains(runner.Slot.Program.Revision) && survey.StateOf(runner.Slot) is not { IsFinished: true })
            {
                runner.Report(survey, stop.Token);
            }
            else
            {
                _ = stop.CancelAsync();
            }
        }
    }

    private void StartMissing(List<StoredProgram> eligible, ProgramSurvey survey, TimeSpan now, CancellationToken stop)
    {
        var counted = eligible.FindAll(static program => program.Spec.Count > 0);
        var own = eligible.Where(static program => program.Spec.Count == 0).Select(program => new Slot(program, 0, _node.Peer));
        foreach (
            var slot in own.Where(slot => survey.StateOf(slot) is not { IsFinished: true }).Concat(_placement.Choose(counted, survey, now))
        )
        {
            if (!_runners.ContainsKey((slot.Program.Name, slot.Index)))
            {
                _runners[(slot.Program.Name, slot.Index)] = Start(slot, survey, stop);
            }
        }

        // Modules are compiled in advance, so that a failover to this node does not wait for the compiler. Errors are ignored here, because
        // a start reports them.
        foreach (var program in counted.Where(program => !_prepared.Contains(program.Revision)))
        {
            _ = Task.Run(
                async () => await ((Task)_launcher.LoadAsync(program, stop)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing),
                stop
            );
        }

        _prepared = [.. counted.Select(static program => program.Revision)];
    }

    private Entry Start(Slot slot, ProgramSurvey survey, CancellationToken stop)
    {
        var output = _outputs.GetOrAdd((slot.Program.Id, slot.Index), static _ => new(Limits.OutputBytesMax));
        var runner = new InstanceRunner(slot, _node, _store, _launcher, output, Wake);
        var own = CancellationTokenSource.CreateLinkedTokenSource(stop);
        return new(
            runner,
            own,
            _node.SuperviseAsync(
                $"program {slot.Name}",
                Task.Run(() => runner.RunAsync(survey, own.Token), CancellationToken.None),
                own.Token
            )
        );
    }

    private sealed record Entry(InstanceRunner Runner, CancellationTokenSource Stop, Task Ended);
}
