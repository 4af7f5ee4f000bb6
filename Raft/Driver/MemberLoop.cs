using System.Collections.Immutable;
using System.Security.Cryptography;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Raft.Driver.Links;
using Wetware.Raft.Driver.Replicas;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Files;

namespace Wetware.Raft.Driver;

/// <summary>
/// The thread of a member. It owns the <see cref="Replica"/>, and passes it what arrives in the inbox. Once the inbox is closed, it lets
/// the requests in progress finish, hands the leadership over, and ends.
/// </summary>
// The loop disposes of its metrics itself, when its thread ends.
#pragma warning disable CA1001
internal sealed class MemberLoop(
    IStateMachine machine,
    string folder,
    ReplicaSettings settings,
    Inbox inbox,
    Network network,
    Calls calls,
    ErrorLog errors
) : IReplicaHost
#pragma warning restore CA1001
{
    /// <summary>How long a stop waits for the requests in progress, and then how long for a new leader.</summary>
    private const int StopTicks = 2 * DriverLimits.ElectionTicks;

    private readonly TaskCompletionSource _opened = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly LostFolderNote _lost = new(folder);
    private MemberMetrics? _metrics;
    private bool _awaitsGroup = true;

    // The latest notice of a change of the leader. Each runs on the thread pool, after the one before it.
    private Task _notice = Task.CompletedTask;
    private Inbox.Batch _batch = new();
    private Replica? _replica;
    private Phase _phase;
    private int _phaseTicks;
    private long _ticks;
    private volatile string? _leader;
    private volatile string? _obstacle;
    private volatile string _stopReason = "the member has stopped";
    private ImmutableArray<string> _voters = [];

    private enum Phase : byte
    {
        Running,
        Draining,
        HandingOver,
        Stopped,
    }

    /// <summary>Raised with each new value of <see cref="Leader"/>, in their order, on the thread pool.</summary>
    public event Action<string?>? LeaderChanged;

    public StatusBoard Board { get; } = new();

    /// <summary>Completes when the folder is open, and the machine is loaded.</summary>
    public Task Opened => _opened.Task;

    /// <summary>Completes when the folder is closed. It has the exception that has stopped the member, if any.</summary>
    public Task Ended => _ended.Task;

    /// <summary>The ticks that the loop has handled. Any thread can read it, like the following properties.</summary>
    public long Ticks => Volatile.Read(ref _ticks);

    public string? Leader => _leader;

    public ImmutableArray<string> Voters => ImmutableInterlocked.InterlockedCompareExchange(ref _voters, default, default);

    /// <inheritdoc cref="Replica.Obstacle"/>
    public string? Obstacle => _obstacle;

    public string StopReason => _stopReason;

    DateTimeOffset IReplicaHost.Now => TimeProvider.System.GetUtcNow();

    long IReplicaHost.TimerTicks => inbox.Ticks;

    /// <summary>Opens a snapshot with all applied entries. Only a read may call it, because reads run on the loop.</summary>
    public Task<SnapshotReader> OpenSnapshot()
    {
        var opened = new TaskCompletionSource<SnapshotReader>(TaskCreationOptions.RunContinuationsAsynchronously);
        _replica!.OpenSnapshot(
            (reader, reason) =>
            {
                if (reader is null)
                {
                    opened.SetException(new WetwareException(FailureReason.Unavailable, $"nothing was exported: {reason}"));
                }
                else
                {
                    opened.SetResult(reader);
                }
            }
        );
        return opened.Task;
    }

    public void Start() => Guard.Unowned.CreateThread("wetware-raft", Run).Start();

    void IReplicaHost.Send(string address, ReadOnlySpan<byte> frame) => network.Send(address, frame);

    void IReplicaHost.Flush()
    {
        // A caller who continues must not see an older status.
        Publish();
        network.Flush();
        calls.Resume();
    }

    void IReplicaHost.Warn(WetwareException trouble) => errors.Warn(trouble);

    void IReplicaHost.Wake() => inbox.Wake();

    public static DiskFileSystem OpenFolder(string path)
    {
        try
        {
            return new(path);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new StorageException($"cannot use the folder {path}: {failure.Message}", failure);
        }
    }

    private void Run()
    {
        try
        {
            try
            {
                _metrics = new(settings.Address, Board);
                Open();
                _opened.SetResult();
                while (_phase != Phase.Stopped)
                {
                    Turn(_replica!);
                }

                _replica!.Sync();
            }
            catch (Exception failure)
            {
                _stopReason = $"the member has stopped, because {failure.Message}";
                if (failure.InnerException is LostFolderException)
                {
                    _lost.Write();
                }

                throw;
            }
            finally
            {
                Close();
            }

            _ended.SetResult();
        }
        catch (Exception failure)
        {
            if (!_opened.TrySetException(failure))
            {
                errors.Report(new WetwareException(_stopReason, failure));
            }

            _ended.SetException(failure);

            // The failure has been reported, so it must not count as unobserved.
            _ = _ended.Task.Exception;
        }
    }

    private void Open()
    {
        var seed = BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));
        _replica = Replica.Open(machine, OpenFolder(folder), settings with { HasLostFolder = _lost.Exists }, this, seed);
        _obstacle = _replica.Obstacle;
        _replica.Pump();
    }

    private void Turn(Replica replica)
    {
        _batch = inbox.Take(_batch, waits: !replica.HasWork);
        try
        {
            foreach (var request in _batch.Requests)
            {
                replica.Submit(request);
            }

            Receive(replica);
            if (_batch.HasTick)
            {
                Tick(replica);
            }

            replica.Pump();
            if (_batch.IsLast)
            {
                ApproachStop(replica);
            }
        }
        catch (LogDamagedException damage)
        {
            errors.Warn(new StorageException($"{damage.Message}; the member reads its folder again", damage));
            _replica = null;
            replica.FailRequests("the member has found damage in its log");
            replica.Dispose();
            Open();
        }
    }

    private void Receive(Replica replica)
    {
        var bytes = _batch.Bytes.WrittenSpan;
        foreach (var (source, length) in _batch.Frames)
        {
            try
            {
                if (source.Reason is not InvalidDataException)
                {
                    replica.Receive(bytes[..length]);
                }
            }
            catch (InvalidDataException malformed)
            {
                // If the connection has ended already, nobody else reports the reason.
                if (source.Close(malformed) != malformed)
                {
                    errors.Warn(source.Refusal(malformed));
                }
            }

            bytes = bytes[length..];
        }
    }

    private void Tick(Replica replica)
    {
        replica.Tick();
        network.Tick();
        _obstacle = replica.Obstacle;
        if (_awaitsGroup && !replica.Voters.IsEmpty)
        {
            _awaitsGroup = false;
            _lost.Delete();
        }

        _phaseTicks++;
        Volatile.Write(ref _ticks, _ticks + 1);
    }

    private void ApproachStop(Replica replica)
    {
        if (_phase == Phase.Running)
        {
            Enter(Phase.Draining);
        }

        var isOverdue = _phaseTicks >= StopTicks;
        if (_phase == Phase.Draining && (replica.IsIdle || isOverdue))
        {
            Enter(replica.IsLeader && replica.TryHandOver() ? Phase.HandingOver : Phase.Stopped);
        }
        else if (_phase == Phase.HandingOver && (replica is { IsLeader: false, Leader: not null } || isOverdue))
        {
            Enter(Phase.Stopped);
        }
    }

    private void Enter(Phase phase) => (_phase, _phaseTicks) = (phase, 0);

    private void Publish()
    {
        if (_replica is { } replica)
        {
            Board.Set(replica);
            ImmutableInterlocked.InterlockedExchange(ref _voters, replica.Voters);
            if (!string.Equals(replica.Leader, _leader, StringComparison.Ordinal))
            {
                ChangeLeader(replica.Leader);
            }
        }
    }

    private void ChangeLeader(string? leader)
    {
        _leader = leader;
        if (leader is not null)
        {
            _metrics!.CountLeader();
        }

        _notice = NotifyAsync(_notice, leader);
    }

    private async Task NotifyAsync(Task earlier, string? leader)
    {
        await earlier.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        try
        {
            LeaderChanged?.Invoke(leader);
        }
        catch (Exception failure)
        {
            errors.Report(new WetwareException($"a handler of LeaderChanged has failed: {failure.Message}", failure));
        }
    }

    private void Close()
    {
        inbox.Close();
        Board.End();
        if (_leader is not null)
        {
            ChangeLeader(null);
        }

        _metrics?.Dispose();
        _replica?.FailRequests(_stopReason);
        calls.Abandon(_stopReason);
        _replica?.Dispose();
    }
}
