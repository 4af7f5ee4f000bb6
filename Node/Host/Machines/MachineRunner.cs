using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Protocol.Machines;
using Wetware.Queue.Applications;

namespace Wetware.Host.Machines;

/// <summary>
/// Runs a replica of a machine of the application on a thread of its own, so that slow or failing code delays neither Raft nor another
/// group. Entries, queries and snapshots take one queue, and so see the state in the order of the log. Safe for concurrent use.
/// </summary>
internal sealed class MachineRunner : IMachineState
{
    private readonly MachineRegistration _registration;
    private readonly Action<MachineCore?> _observed;
    private readonly ILogger _logger;
    private readonly KeyValuePair<string, object?> _tag;

    // Guards the inboxes and changes of the trouble. The thread waits on it.
    private readonly object _gate = new();
    private MachineInbox _arriving = new();
    private MachineInbox _running = new();
    private volatile string _trouble = "";
    private volatile bool _isBacklogged;
    private long _bytes;
    private long _coreBytes;

    /// <param name="registration">The machine.</param>
    /// <param name="stored">The snapshot from which it starts, and which it disposes of; null for the initial state.</param>
    /// <param name="observed">Called on the thread after some entries or jobs, and with null when the machine has failed.</param>
    /// <param name="logger">Learns why it stops.</param>
    public MachineRunner(MachineRegistration registration, StoredMachine? stored, Action<MachineCore?> observed, ILogger logger)
    {
        (_registration, _observed, _logger) = (registration, observed, logger);
        (_tag, _bytes) = (new(Metrics.NameTag, registration.Name), stored?.Bytes.Length ?? 0);
        // A counter that appears with the value 1 shows no increase.
        Metrics.Stops.Add(0, _tag);
        new Thread(() => Run(stored)) { IsBackground = true, Name = "wetware-machine" }.UnsafeStart();
    }

    public int Version => _registration.Version;

    public string Trouble => _trouble;

    public long Bytes => Volatile.Read(ref _bytes);

    public long BytesHeld => _trouble.Length > 0 ? 0 : Volatile.Read(ref _coreBytes) + _arriving.Bytes + _running.Bytes;

    /// <summary>The requests that wait for replies.</summary>
    public ReplyWaiters Waiters { get; } = new();

    /// <inheritdoc cref="IStateMachine.IsBacklogged"/>
    public bool IsBacklogged => _isBacklogged;

    /// <summary>A machine that has stopped drops entries. <see cref="MachineHistory"/> finds them in the log.</summary>
    public void Append(LogIndex index, ulong time, ReadOnlySpan<byte> entry)
    {
        lock (_gate)
        {
            if (_trouble.Length == 0)
            {
                _arriving.Add(index, time, entry);
                Signal();
            }
        }
    }

    public IStateCapture Capture() => Post(new SaveJob(_registration.Name, CountSaved), bytes: 0);

    /// <summary>Learns the size of its part of a snapshot.</summary>
    public void CountSaved(long bytes) => Volatile.Write(ref _bytes, bytes);

    /// <summary>Runs a function on the thread, after the entries so far.</summary>
    /// <param name="call">The function.</param>
    /// <param name="bytes">The memory that it holds while it waits.</param>
    /// <exception cref="WetwareException">The machine has stopped.</exception>
    public Task<T> CallAsync<T>(Func<MachineCore, T> call, int bytes = 0) => Post(new CallJob<T>(call), bytes).Task;

    /// <summary>Ends the thread after its current entry, without waiting for that.</summary>
    public void Dispose() => Stop($"this replica of machine '{_registration.Name}' has ended");

    private T Post<T>(T job, int bytes)
        where T : IMachineJob
    {
        lock (_gate)
        {
            if (_trouble.Length > 0)
            {
                job.Fail(_trouble);
                return job;
            }

            _arriving.Add(job, bytes);
            Signal();
            return job;
        }
    }

    private void Signal()
    {
        _isBacklogged = _arriving.Bytes >= Limits.BacklogBytesMax;
        if (_arriving.Items.Count == 1)
        {
            Monitor.Pulse(_gate);
        }
    }

    private void Run(StoredMachine? stored)
    {
        try
        {
            var core = Start(stored);
            for (Report(core); Take(); Report(core))
            {
                var (started, commands) = (Stopwatch.GetTimestamp(), core.Commands);
                Work(core);
                Metrics.Commands.Add((long)(core.Commands - commands), _tag);
                Metrics.ApplyTime.Add(Stopwatch.GetElapsedTime(started).TotalSeconds, _tag);
            }
        }
        catch (Exception failure)
        {
            // Whatever the application throws, the node and its other groups continue.
            var reason =
                failure is MachineStoppedException
                    ? failure.Message
                    : $"machine '{_registration.Name}' has stopped: {failure.GetType().Name}: {failure.Message}";
            if (Stop(reason))
            {
                Log.Stopped(_logger, reason, failure is MachineStoppedException ? failure.InnerException : failure);
                Metrics.Stops.Add(1, _tag);
                _observed(null);
            }
        }
    }

    private void Report(MachineCore core)
    {
        Volatile.Write(ref _coreBytes, core.BytesHeld);
        _observed(core);
    }

    private MachineCore Start(StoredMachine? stored)
    {
        using var bytes = stored?.Bytes;
        using var saved = stored is { SavedBytes: > 0 } ? stored.OpenSaved() : null;
        var core = saved is null ? new MachineCore(_registration) : MachineCore.Load(_registration, saved);
        foreach (var (index, time, entry) in stored?.ReadEntries() ?? [])
        {
            _ = core.Apply(index, time, entry);
        }

        return core;
    }

    /// <summary>Waits for work. Returns false if the machine has stopped.</summary>
    private bool Take()
    {
        lock (_gate)
        {
            _running.Clear();
            while (_arriving.Items.Count == 0 && _trouble.Length == 0)
            {
                Monitor.Wait(_gate);
            }

            (_running, _arriving, _isBacklogged) = (_arriving, _running, false);
            return _trouble.Length == 0;
        }
    }

    private void Work(MachineCore core)
    {
        for (var i = 0; i < _running.Items.Count && _trouble.Length == 0; i++)
        {
            var (job, index, time, range) = _running.Items[i];
            if (job is not null)
            {
                job.Run(core);
                continue;
            }

            var (request, version) = (MachineRequest.Read(_running[range]), core.Version);
            var reply = core.Apply(index, time, _running[range]);
            if (request.Kind is MachineRequestKind.Execute or MachineRequestKind.OpenSession)
            {
                Waiters.Answer(request, reply);
            }
            else if (core.Version != version)
            {
                Log.Switched(_logger, _registration.Name, core.Version, index.Value);
            }
        }
    }

    /// <summary>Fails all that waits. Returns false if the machine had stopped before.</summary>
    private bool Stop(string reason)
    {
        lock (_gate)
        {
            if (_trouble.Length > 0)
            {
                return false;
            }

            (_trouble, _isBacklogged) = (reason, false);
            foreach (var item in _running.Items.Concat(_arriving.Items))
            {
                item.Job?.Fail(reason);
            }

            Waiters.Close();
            _arriving = new();
            Monitor.Pulse(_gate);
            return true;
        }
    }

    private sealed class CallJob<T>(Func<MachineCore, T> call)
        : TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously),
            IMachineJob
    {
        public void Run(MachineCore core) => TrySetResult(call(core));

        public void Fail(string reason)
        {
            // Its caller may have given up.
            TrySetException(new WetwareException(FailureReason.Unavailable, reason));
            _ = Task.Exception;
        }
    }
}
