using System.Buffers.Binary;
using Wetware.Core;
using Wetware.Raft.Log;

namespace Wetware.Raft.Driver.Replicas;

/// <summary>
/// Saves and loads the state machine, and compacts the log. The work runs in the background, so that a large state delays no heartbeat.
/// A snapshot has the length of the <see cref="Roster"/>, the roster, and the machine's bytes.
/// </summary>
/// <remarks>
/// The log keeps the entries since the snapshot before the latest one, so that a member that lags a little needs no snapshot. It also
/// keeps those from <see cref="Needed"/> on, within a bound.
/// </remarks>
internal sealed class MachineSnapshots(
    IStateMachine machine,
    ReplicaFolder folder,
    IFileSystem files,
    ReplicaSettings settings,
    IReplicaHost host
) : IDisposable
{
    /// <summary>The pause after a snapshot that the disk did not take.</summary>
    private const int PauseTicks = 10 * DriverLimits.ElectionTicks;

    private readonly List<(LogIndex Index, Action<SnapshotReader?, string?> Receive)> _wanted = [];
    private IBackgroundWork? _work;
    private volatile bool _hasWorkEnded;
    private SnapshotOutput? _output;
    private Action? _then;
    private int _pausedTicks;

    /// <summary>Whether the machine is being saved or loaded, so that nothing else may use it.</summary>
    public bool IsBusy => _work is not null;

    /// <summary>Whether the latest snapshot is useless for a member that needs one, so that a new one is due.</summary>
    public bool IsOutdated { get; set; }

    /// <summary>The first entry that a member which catches up still needs; null if there is no such member.</summary>
    public LogIndex? Needed { get; set; }

    /// <summary>Whether the log has grown so far that a due snapshot must wait no longer.</summary>
    public bool IsOverdue => folder.GrownBytes >= (2 * GrowthMax) + ((long)DriverLimits.TurnSegmentsMax * settings.SegmentBytes);

    /// <summary>The growth of the log after which a snapshot is due, in bytes.</summary>
    private long GrowthMax
    {
        get
        {
            Invariant.Check(SnapshotReference.TryDecode(Log.LatestSnapshot!.Data.Span, out var stored));
            return Math.Max(stored.Bytes, (long)DriverLimits.SnapshotSegments * settings.SegmentBytes);
        }
    }

    private GroupLog Log => folder.Log;

    private SnapshotStore Store => folder.Disk.Snapshots;

    public bool IsDue(LogIndex applied)
    {
        if (IsBusy || _pausedTicks > 0 || Log.LatestSnapshot is not { } latest)
        {
            return false;
        }

        var entries = applied - latest.Metadata.Index;
        return IsOutdated || entries >= settings.SnapshotEntries || (entries > 0 && folder.GrownBytes >= GrowthMax);
    }

    public void Tick() => _pausedTicks = Math.Max(0, _pausedTicks - 1);

    /// <summary>Stores the machine's initial state, as the first snapshot of a new group.</summary>
    public Snapshot SaveFirst(in SnapshotMetadata metadata, Roster roster)
    {
        using var writer = Store.BeginAnew(Log.Id, metadata);
        using var output = new SnapshotOutput(writer);
        Write(output, roster);
        return output.Failure is { } failure ? throw failure : writer.Complete();
    }

    public void BeginSave(in SnapshotMetadata metadata, Roster roster)
    {
        SnapshotWriter writer;
        try
        {
            writer = Store.BeginAnew(Log.Id, metadata);
        }
        catch (DiskFullException failure)
        {
            Postpone(failure);
            return;
        }

        IsOutdated = false;
        var output = _output = new(writer);
        Start(() =>
        {
            using (writer)
            {
                Write(output, roster);
                return output.Failure is { } failure ? () => Postpone(failure) : Complete(writer);
            }
        });
    }

    /// <summary>Starts to load the machine.</summary>
    /// <returns>The roster of the snapshot.</returns>
    public Roster BeginLoad(Snapshot snapshot)
    {
        var reader = Store.Open(Log.Id, snapshot);
        try
        {
            var roster = ReadRoster(reader, out var end);
            Start(() =>
            {
                using (reader)
                {
                    Read(reader, end);
                    return static () => { };
                }
            });
            return roster;
        }
        catch (LogFormatException damage)
        {
            reader.Dispose();
            throw Unreadable(reader, damage);
        }
        catch
        {
            reader.Dispose();
            throw;
        }
    }

    /// <summary>Takes the result of the background work, if that has ended. Throws what the machine has thrown.</summary>
    public void Poll()
    {
        if (_work is not null && (_hasWorkEnded || _work.IsDone))
        {
            Finish();
        }

        while (!IsBusy && _wanted is [var (index, receive), ..])
        {
            var latest = Log.LatestSnapshot!;
            if (latest.Metadata.Index < index && _pausedTicks == 0)
            {
                IsOutdated = true;
                return;
            }

            var reader = latest.Metadata.Index >= index ? Store.Open(Log.Id, latest) : null;
            _wanted.RemoveAt(0);
            receive(reader, "a snapshot could not be stored");
        }
    }

    /// <summary>Asks for a snapshot at or after an applied entry. <see cref="Poll"/> passes on its reader, or else the reason.</summary>
    public void Want(LogIndex index, Action<SnapshotReader?, string?> receive)
    {
        _wanted.Add((index, receive));
        host.Wake();
    }

    /// <summary>Waits for the background work, and takes its result.</summary>
    public void Finish()
    {
        var work = _work!;
        (_work, _output) = (null, null);
        work.Wait();
        _then!();
    }

    /// <summary>Ends the background work, and drops its result.</summary>
    public void Dispose()
    {
        _wanted.ForEach(static one => one.Receive(null, "the member has stopped"));
        _wanted.Clear();
        _output?.Cancel();
        try
        {
            _work?.Wait();
        }
        catch (WetwareException failure)
        {
            host.Warn(failure);
        }
    }

    private static LogDamagedException Unreadable(SnapshotReader reader, Exception damage) =>
        new($"the snapshot at {reader.Metadata.Index} cannot be read: {damage.Message}");

    private static Roster ReadRoster(SnapshotReader reader, out int end)
    {
        var first = reader.ReadChunk(0);
        if (!BinaryPrimitives.TryReadInt32LittleEndian(first, out var length) || (uint)length > first.Length - sizeof(int))
        {
            throw new InvalidDataException("the snapshot does not begin with the members of a group");
        }

        end = sizeof(int) + length;
        return Roster.Decode(first[sizeof(int)..end]);
    }

    /// <param name="work">Runs in the background, and returns the rest of the work for the loop.</param>
    private void Start(Func<Action> work)
    {
        Invariant.Check(!IsBusy);
        _hasWorkEnded = false;
        _work = files.Start(() =>
        {
            try
            {
                _then = work();
            }
            finally
            {
                _hasWorkEnded = true;
                host.Wake();
            }
        });
    }

    private void Write(SnapshotOutput output, Roster roster)
    {
        try
        {
            output.Write(new Wire.FieldWriter().Bytes(roster.Encode()).Written);
            machine.Save(output);
        }
        catch (Exception failure)
        {
            // The caller handles a failure of the disk, in whatever form the machine has passed it on.
            if (output.Failure is null)
            {
                throw new WetwareException($"the state machine's Save has failed: {failure.Message}", failure);
            }
        }
    }

    private void Read(SnapshotReader reader, int start)
    {
        using var input = new SnapshotInput(reader, start);
        try
        {
            machine.Load(input);
        }
        catch (Exception failure)
        {
            if (input.Failure is null)
            {
                throw new WetwareException($"the state machine's Load has failed: {failure.Message}", failure);
            }
        }

        if (input.Failure is { } damage)
        {
            throw Unreadable(reader, damage);
        }
    }

    private Action Complete(SnapshotWriter writer)
    {
        try
        {
            var saved = writer.Complete();
            return () => Compact(saved);
        }
        catch (Exception failure) when (failure is IOException or LogException)
        {
            return () => Postpone(failure);
        }
    }

    private void Compact(Snapshot saved)
    {
        var last = Log.LatestSnapshot!.Metadata.Index;
        Log.Offer(saved);
        if (Needed is { } needed && needed <= last && needed >= Log.FirstIndex)
        {
            var kept = Log.FirstWithin(needed, saved.Metadata.Index, DriverLimits.CatchUpGrowthsMax * GrowthMax);
            last = kept <= last ? kept.Previous : last;
        }

        if (last >= Log.FirstIndex)
        {
            Log.Compact(last);
        }

        folder.Commit();
        folder.GrownBytes = 0;
        Store.Prune(Log);
    }

    private void Postpone(Exception failure)
    {
        _pausedTicks = PauseTicks;
        host.Warn(new StorageException($"a snapshot could not be stored, so the log grows: {failure.Message}", failure));
        Store.DeletePartial();
    }
}
