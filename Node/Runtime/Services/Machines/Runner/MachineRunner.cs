using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Host.Platform;
using Wetware.Protocol.Health;
using Wetware.Protocol.Machines;
using Wetware.Queue.Applications;
using Wetware.Queue.Applications.Records;

namespace Wetware.Host.Services.Machines.Runner;

/// <summary>
/// Runs a replica of an application's state machine on a thread of its own, so that slow or failing code delays neither Raft nor another
/// group. Entries, queries and snapshots share one queue, and so see the state in the order of the log. Safe for concurrent use.
/// </summary>
/// <remarks>
/// For example, the Raft loop queues entry 20, a snapshot, and entry 21, and continues at once. However far the thread is behind, the
/// snapshot contains entry 20 and not 21, as its index says.
/// </remarks>
internal sealed class MachineRunner : IMachineState
{
    private readonly Action<MachineRunner> _changed;
    private readonly ILogger _logger;
    private readonly KeyValuePair<string, object?> _tag;
    private readonly MachineMailbox _mailbox;
    private readonly RecordFiles _files;
    private readonly Thread _thread;
    private readonly CancellationTokenSource _ended = new();

    // Guards the progress, which is too large for an atomic read.
    private readonly Lock _gate = new();
    private MachineProgress _progress;
    private volatile MachineCore? _watched;
    private volatile Stage _stage;
    private volatile SaveJob? _lastSave;
    private volatile bool _isChecked;
    private volatile Divergence? _doubt;
    private volatile StateAdoption? _adoption;
    private volatile Offer? _offered;
    private volatile bool _hasOldCommands;

    // The last entry that the thread has taken from the mailbox. Invariant: it only grows, so no entry is applied twice.
    private LogIndex _taken;
    private long _bytes;
    private long _savedBytes;
    private long _savedRecordBytes;

    /// <param name="registration">The machine.</param>
    /// <param name="stored">
    /// The snapshot from which the runner starts, and which the runner disposes of; null for the initial state.
    /// </param>
    /// <param name="files">Stores the idempotency records. The runner disposes of it.</param>
    /// <param name="changed">
    /// Called once the machine is loaded, after each batch of work, when its liveness worsens, and when a fault begins.
    /// </param>
    /// <param name="clock">Times the watchdog.</param>
    /// <param name="logger">Logs faults.</param>
    public MachineRunner(
        MachineRegistration registration,
        StoredMachine? stored,
        RecordFiles files,
        Action<MachineRunner> changed,
        TimeProvider clock,
        ILogger logger
    )
    {
        Registration = registration;
        _changed = changed;
        _logger = logger;
        _tag = new(Metrics.NameTag, registration.Name);
        _bytes = stored?.PartBytes ?? 0;
        _savedBytes = stored?.SavedBytes ?? 0;
        _savedRecordBytes = stored?.Records.Bytes ?? 0;
        _files = files;
        Saver = new(registration, () => changed(this), logger, _ended.Token);
        Saver.Verifier.StateBytes = _savedBytes;
        Stalls = new(registration.Name, clock, logger);
        var guard = new Guard(Fail);
        _mailbox = new(() => _watched is { } core ? (core.Commands + core.Applied.Value, Saver.Written) : null, Worsened, clock, guard);
        _thread = guard.CreateThread("wetware-machine", () => Run(stored));
        // Publish the counter of stops with 0. If its first value were 1, monitoring would see no increase at the first stop.
        Metrics.Stops.Add(0, _tag);
    }

    /// <summary>The life of the thread. Only that thread changes it, and a failure leads from any stage to <see cref="Ended"/>.</summary>
    private enum Stage
    {
        /// <summary>The instance is created, and loads its saved state. That may take any time, so the watchdog is off.</summary>
        Loading,

        /// <summary>The instance applies the entries that its snapshot carries after the saved state.</summary>
        Replaying,

        /// <summary>The instance works on the entries and jobs of the mailbox.</summary>
        Running,

        /// <summary>The instance is being disposed of, or has been.</summary>
        Ended,
    }

    public MachineRegistration Registration { get; }

    public MachineSaver Saver { get; }

    public Stalls Stalls { get; }

    /// <summary>The requests that wait for replies.</summary>
    public ReplyWaiters Waiters { get; } = new();

    public MachineFault? Fault => _mailbox.Fault;

    public MachineLiveness Liveness => _mailbox.Liveness;

    /// <inheritdoc cref="IReplicatedState.IsBacklogged"/>
    public bool IsBacklogged => _mailbox.IsBacklogged;

    /// <summary>Whether the machine has loaded its snapshot, and its thread has not ended.</summary>
    public bool IsLoaded => _stage == Stage.Running;

    /// <summary>
    /// Checks commands before they are proposed; null if the machine accepts any bytes. Set once <see cref="IsLoaded"/> is true.
    /// </summary>
    public ICommandValidator? Validator { get; private set; }

    /// <inheritdoc cref="MachineInstance.BuildOf"/>
    public ulong Build { get; private set; }

    /// <summary>
    /// Whether the checks after its start have ended: it has caught up, was compared with its peers, and has tried a snapshot.
    /// </summary>
    public bool IsChecked
    {
        get => _isChecked;
        set => _isChecked = value;
    }

    /// <summary>
    /// Whether the checks after the replica's start have ended, and it has no <see cref="Doubt"/>. Only then may its saved
    /// state replace the log.
    /// </summary>
    /// <remarks>
    /// Node 3 starts with a faulty build, which computes a wrong result for entry 20. If it saved that state and dropped the log up to 20,
    /// going back to the old build would load the wrong result. With the log, the old build computes the right one.
    /// </remarks>
    public bool IsTrusted => _isChecked && _doubt is null;

    /// <inheritdoc cref="MachineCore.Doubt"/>
    public Divergence? Doubt => _doubt;

    /// <summary>The member that has this replica.</summary>
    public NodeId Self { get; init; }

    /// <summary>The state that this replica is to propose, so that all adopt it; null if there is none.</summary>
    public Offer? Offered => _offered;

    public bool CanCapture => IsTrusted && _adoption is null && Fault is null && !NeedsTrial && Liveness != MachineLiveness.Hung;

    /// <summary>Whether no state is saved until <see cref="TrySnapshotAsync"/> has succeeded.</summary>
    public bool NeedsTrial => Saver.Fault is not null || Saver.IsInDoubt;

    /// <summary>The counters of the machine after its last batch of work.</summary>
    public MachineProgress Latest
    {
        get
        {
            lock (_gate)
            {
                return _progress;
            }
        }
    }

    public long Bytes => Volatile.Read(ref _bytes) + RecordBytes;

    public long SharedBytes => Math.Min(_files.PartBytes, RecordBytes);

    /// <inheritdoc cref="RecordFiles.IsDamaged"/>
    public bool HasDamagedRecords => _files.IsDamaged;

    /// <summary>The bytes of log entries that the last snapshot carries in addition to the saved state.</summary>
    public long CarriedBytes => Volatile.Read(ref _bytes) - Volatile.Read(ref _savedBytes);

    /// <summary>
    /// Whether the next snapshot should save the state, so that a start no longer replays commands from before cluster level 4 (the version
    /// that adds checksums of results). True only once the machine has reached that level, and has met no unreadable command. It
    /// should also be saved if it <see cref="HasExpiredRecords"/>.
    /// </summary>
    public bool NeedsSave => (_hasOldCommands || HasExpiredRecords) && Latest is { HasChecksums: true, Unreadable: null };

    public long BytesHeld => Fault is null ? Latest.BytesHeld + _mailbox.Bytes + _files.BytesHeld : 0;

    /// <summary>
    /// Whether the saved idempotency records have a file, and most of them have expired. Only another save frees that file.
    /// </summary>
    public bool HasExpiredRecords => Volatile.Read(ref _savedRecordBytes) > Math.Max(2 * RecordBytes, RecordChunk.BytesMax);

    private long RecordBytes => IsLoaded ? Latest.RecordBytes : Volatile.Read(ref _savedRecordBytes);

    public void Start() => _thread.UnsafeStart();

    /// <summary>
    /// Queues a committed entry. A machine that has stopped drops it, and <see cref="MachineHistory"/> reads it from the log when a
    /// snapshot needs it.
    /// </summary>
    public void Append(LogIndex index, ulong time, ReadOnlySpan<byte> entry) => _mailbox.Add(index, time, entry);

    public IStateCapture Capture(IStateCapture? history) => BeginSave(history);

    /// <summary>
    /// Tests that the state can be saved and loaded, without storing it. <see cref="Saver"/> has the result. Must not be called while
    /// <see cref="CanCapture"/> is true, because a real snapshot could start meanwhile.
    /// </summary>
    public async Task TrySnapshotAsync()
    {
        using var job = BeginSave(history: null);
        Task trial = Task.Factory.StartNew(
            () => job.Save(null),
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default
        );
        await trial.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Records the size of the machine's part of a snapshot that was just written.</summary>
    public void CountStored(long bytes) => Volatile.Write(ref _bytes, bytes);

    /// <summary>Runs a function on the thread, after the entries so far.</summary>
    /// <param name="call">The function.</param>
    /// <param name="bytes">The memory that it holds while it waits.</param>
    /// <exception cref="WetwareException">The machine has stopped, or hangs.</exception>
    public Task<T> CallAsync<T>(Func<MachineCore, T> call, int bytes = 0) => Post(new CallJob<T>(call), bytes).Task;

    /// <summary>Queues a job for the machine's thread. Its bytes count towards the backlog while it waits.</summary>
    public T Post<T>(T job, int bytes)
        where T : IMachineJob
    {
        _mailbox.Add(job, bytes);
        return job;
    }

    /// <summary>Ends the thread after its current entry, without waiting for that.</summary>
    public void Dispose()
    {
        _ = Stop(new(ConditionKind.MachineBehind, $"this replica of machine '{Registration.Name}' has ended"));
        _mailbox.Dispose();
    }

    /// <summary>
    /// After <see cref="Dispose"/>, waits a moment until the instance is disposed of, unless its code is known to be stuck.
    /// </summary>
    public void Join() => _thread.Join(Liveness >= MachineLiveness.Stalled ? TimeSpan.Zero : Limits.DisposalTimeout);

    private SaveJob BeginSave(IStateCapture? history) => Post(_lastSave = new(Saver, CountSaved, history), bytes: 0);

    private void CountSaved(long bytes, long recordBytes)
    {
        Volatile.Write(ref _savedRecordBytes, recordBytes);
        Volatile.Write(ref _savedBytes, bytes);
        _hasOldCommands = !Latest.HasChecksums;
        CountStored(bytes);
        if (HasExpiredRecords)
        {
            // They have expired while the snapshot was written, and no further entry may come.
            _changed(this);
        }
    }

    private void Run(StoredMachine? stored)
    {
        MachineCore? core = null;
        try
        {
            using (stored?.Bytes)
            {
                core = NewCore();
                Build = MachineInstance.BuildOf(core.Machine);
                Validator = core.Machine as ICommandValidator;
                Load(ref core, stored);
            }

            BecomeRunning(core);
            while (_mailbox.Take() is { } batch)
            {
                Work(ref core, batch);
                if (Saver.Verifier.IsReviewDue(core))
                {
                    Review(core);
                }

                _files.EndWrites();
                Publish(core);
                _changed(this);
            }
        }
        catch (Exception failure)
        {
            // Whatever the application throws, the node and its other groups continue.
            Fail(failure);
        }

        // Another thread may still be writing a copy of the state to a snapshot, and the copy can share resources with the instance. So
        // wait for that write before the disposal.
        _lastSave?.Written.Wait(Limits.DisposalTimeout, CancellationToken.None);
        BecomeEnded();
        core?.Records.Clear();
        _files.Dispose();
        DisposeInstance(core?.Machine);
    }

    private MachineCore NewCore() => new(Registration, new RecordLog(_files, NodeEnvironment.NewSeed()));

    private void DisposeInstance(IReplicatedMachine? machine)
    {
        if (MachineInstance.Dispose(machine) is { } thrown)
        {
            Log.DisposalFailed(_logger, Registration.Name, thrown);
        }
    }

    private void Load(ref MachineCore core, StoredMachine? stored)
    {
        using (var saved = stored is { SavedBytes: > 0 } ? stored.OpenSaved() : null)
        {
            Saver.Verifier.Start(core, saved);
        }

        core.Records.Load(Array.ConvertAll(stored?.OpenRecords() ?? [], _files.Adopt));
        BecomeReplaying(core);
        foreach (var (index, time, entry) in stored?.ReadEntries().TakeWhile(_ => Fault is null) ?? [])
        {
            Apply(ref core, index, time, entry);
        }
    }

    private void BecomeReplaying(MachineCore core)
    {
        Invariant.Check(_stage == Stage.Loading);
        _stage = Stage.Replaying;
        _watched = core;

        // The entries in a snapshot can hang like any others. The watchdog runs only while work waits, so an empty call is queued.
        _ = CallAsync(static _ => true);
    }

    private void BecomeRunning(MachineCore core)
    {
        Invariant.Check(_stage == Stage.Replaying);

        // Publish the progress before changing the stage, because another thread reads the progress as soon as it sees the new stage.
        Publish(core);
        _stage = Stage.Running;
        _changed(this);
    }

    private void BecomeEnded()
    {
        _watched = null;
        _stage = Stage.Ended;
    }

    private void Work(ref MachineCore core, MachineInbox batch)
    {
        Invariant.Check(_stage == Stage.Running);
        var started = Stopwatch.GetTimestamp();
        var commands = core.Commands;
        for (var i = 0; i < batch.Items.Count && _mailbox.TryBegin(i); i++)
        {
            var (job, index, time, range) = batch.Items[i];
            if (job is null)
            {
                Invariant.Check(index > _taken);
                _taken = index;
                Apply(ref core, index, time, batch[range]);
            }
            else if (job is SaveJob && _adoption is not null)
            {
                job.Fail("the replicas are adopting one state");
            }
            else if (job is QueryJob && _doubt is { } doubt)
            {
                // The query was queued before the entry that has shown the difference.
                job.Fail(DivergenceAdvice.Refusal(Registration.Name, doubt));
                job.Run(core);
            }
            else if (job is SaveJob save)
            {
                var stalled = Stalls.Now;
                save.Run(core);
                Stalls.EndSnapshot(stalled, isServing: _isChecked, isJson: core.Codec is not null, save.IsCopy);
            }
            else
            {
                job.Run(core);
            }
        }

        Metrics.Commands.Add(Math.Max(0, (long)(core.Commands - commands)), _tag);
        Metrics.ApplyTime.Add(Stopwatch.GetElapsedTime(started).TotalSeconds, _tag);
    }

    private void Apply(ref MachineCore core, LogIndex index, ulong time, ReadOnlySpan<byte> entry)
    {
        var request = MachineRequest.Read(entry);
        var version = core.Version;
        var takesDigest = request.Kind is MachineRequestKind.Checkpoint or MachineRequestKind.Accept && !request.SkipsState();
        var started = takesDigest ? Stalls.Now : default;
        var reply = core.Apply(index, time, entry);
        if (takesDigest)
        {
            Stalls.EndDigest(started, isServing: _isChecked);
        }

        Saver.Verifier.AfterEntry();
        _doubt = core.Doubt;
        if (request.HasCommands || request.Kind == MachineRequestKind.OpenSession)
        {
            // Without a reply, the caller asks another replica.
            Waiters.Answer(request, _doubt is null ? reply : default);
        }

        if (request.HasCommands && core.Comparison is null)
        {
            _hasOldCommands = true;
        }

        if (core.Version != version)
        {
            Log.Switched(_logger, Registration.Name, core.Version, index.Value);
        }

        if (core.Refusal is var (refusedAt, finding) && refusedAt == index)
        {
            Log.Refused(_logger, Registration.Name, index.Value, finding);
        }

        if (core.Unreadable?.Last == index)
        {
            Log.Unreadable(_logger, Registration.Name, index.Value);
        }

        if (request.Kind == MachineRequestKind.Adopt)
        {
            _adoption = new(index, time);
            _offered = request == MachineRequests.Adopt(Self) ? MakeOffer(core) : null;
        }
        else if (_adoption is { } adoption)
        {
            ContinueAdoption(ref core, adoption, adoption.TryAdd(index, time, entry));
        }
    }

    /// <summary>Saves the state for all replicas. Returns null if it would not load, because that would stop them all.</summary>
    private Offer? MakeOffer(MachineCore core)
    {
        try
        {
            using var state = new MemoryStream();
            core.Capture(out _)(state);
            state.Position = 0;
            var trouble = state.Length > StateAdoption.StateBytesMax ? "it exceeds 1 GiB" : Saver.Fault?.Message;
            if (trouble is null)
            {
                Saver.Verifier.Reload(core.Machine, state, core.Machine.Digest(), loaded: null);
                return new(core.Applied, state.GetBuffer().AsMemory(0, (int)state.Length));
            }

            Log.NotOffered(_logger, Registration.Name, trouble);
        }
        catch (Exception failure)
        {
            Log.NotOffered(_logger, Registration.Name, MachineText.Describe(failure));
        }

        return null;
    }

    private void ContinueAdoption(ref MachineCore core, StateAdoption adoption, bool goesOn)
    {
        if (adoption.HasBegun || !goesOn)
        {
            // The sender has the offer by now. After a restart, the saved bytes may differ from the parts so far, and must not follow them.
            _offered = null;
        }

        if (goesOn && adoption.IsComplete)
        {
            Adopt(ref core, adoption);
        }

        if (!goesOn || adoption.IsComplete)
        {
            _adoption = null;
        }
    }

    private void Adopt(ref MachineCore core, StateAdoption adoption)
    {
        _lastSave?.Written.Wait(Limits.DisposalTimeout, CancellationToken.None);
        var former = core;
        former.Records.Clear();
        core = NewCore();
        Validator = core.Machine as ICommandValidator;
        if (!ReferenceEquals(former.Machine, core.Machine))
        {
            DisposeInstance(former.Machine);
        }

        // As at a start, the load may take any time.
        _watched = null;
        using (var state = adoption.OpenState())
        {
            Saver.Verifier.Start(core, state);
        }

        _watched = core;
        foreach (var (index, time, entry) in adoption.Between)
        {
            _ = core.Apply(index, time, entry);
        }

        _doubt = core.Doubt;
        Log.Adopted(_logger, Registration.Name, adoption.Asked.Value);
    }

    private void Review(MachineCore core)
    {
        var started = Stalls.Now;
        if (Saver.Verifier.Review(core) is { } loss)
        {
            _ = Saver.FailValue(loss);
        }

        Stalls.EndCheck(started);
    }

    private void Publish(MachineCore core)
    {
        lock (_gate)
        {
            _progress = new(core);
        }
    }

    private void Worsened(MachineLiveness liveness)
    {
        if (liveness >= MachineLiveness.Stalled)
        {
            Waiters.AbandonAll();
        }

        if (liveness == MachineLiveness.Hung)
        {
            Log.Hung(_logger, Registration.Name, Latest.Applied.Value);
        }

        _changed(this);
    }

    private void Fail(Exception failure)
    {
        var stopped =
            failure as MachineStoppedException
            ?? new($"machine '{Registration.Name}' has stopped: {MachineText.Describe(failure)}", failure);
        if (Stop(new(stopped.Kind, stopped.Message)))
        {
            Log.Stopped(_logger, stopped.Message.TrimEnd('.'), stopped.InnerException);
            Metrics.Stops.Add(1, _tag);
            _changed(this);
        }
    }

    /// <summary>Stops the machine, and fails all waiting jobs and requests. Returns false if it had already stopped.</summary>
    private bool Stop(MachineFault fault)
    {
        var wasRunning = _mailbox.Close(fault);
        Waiters.Close();
        _ = _ended.CancelAsync();
        return wasRunning;
    }

    /// <summary>The saved state of this replica after the entry that has asked for it.</summary>
    internal sealed record Offer(LogIndex Asked, ReadOnlyMemory<byte> State);
}
