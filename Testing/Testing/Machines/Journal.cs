using Wetware.Protocol.Machines;
using Wetware.Queue.Applications;

namespace Wetware.Testing.Machines;

/// <summary>
/// The committed log of a simulated run, and the behaviour of a reference instance of the state machine, which has applied all of it and
/// never loaded a snapshot.
/// </summary>
/// <param name="registration">The machine.</param>
/// <param name="queries">All queries of the scenario.</param>
/// <param name="invariant">Checks the instance after each entry.</param>
internal sealed class Journal(MachineRegistration registration, byte[][] queries, Action<IReplicatedMachine>? invariant)
{
    /// <summary>
    /// The most ticks (entries that only advance the clock) that are added after a run, so that its remaining timers are checked like
    /// commands.
    /// </summary>
    private const int TicksMax = 12;

    /// <summary>A timer that is more than this many milliseconds (a hundred years) away is treated as never firing.</summary>
    private const ulong HorizonMilliseconds = 100 * 365 * (ulong)TimeSpan.MillisecondsPerDay;

    private int _ticks;

    public MachineRegistration Registration => registration;

    public byte[][] Queries => queries;

    public MachineCore Reference { get; } = new(registration);

    public List<(LogEntry Entry, Observation Seen)> Steps { get; } = [];

    /// <summary>The entry at which the instance or its invariant threw, and the exception.</summary>
    public (LogEntry Entry, Exception Exception)? Failure { get; private set; }

    /// <summary>Whether the user's model of the machine handles timers, has followed the whole log, and has no timer left.</summary>
    public bool HasModelEnded { get; set; }

    public long SnapshotsLoaded { get; set; }

    public long VersionSwitches { get; private set; }

    public long Published { get; private set; }

    /// <summary>Creates a new instance, and applies the log to it up to and including the entry at a position.</summary>
    public MachineCore Rebuild(int after, MachineRegistration? build = null)
    {
        var core = new MachineCore(build ?? registration);
        Steps[..(after + 1)].ForEach(step => step.Entry.ApplyTo(core));
        return core;
    }

    public bool IsNear(ulong due) => due > 0 && due < Steps[0].Entry.Time + HorizonMilliseconds;

    /// <summary>
    /// Appends a tick entry at the time of the machine's next timer, or of the model's next timer if that is earlier. Returns false if no
    /// tick was added.
    /// </summary>
    public bool TryTick(ulong modelDue = 0)
    {
        var due = new[] { Reference.NextDue, modelDue }.Where(IsNear).DefaultIfEmpty().Min();
        if (due == 0 || Failure is not null || ++_ticks > TicksMax)
        {
            return false;
        }

        try
        {
            Add(LogEntry.Tick(Reference, due));
            return true;
        }
        catch (Exception) when (Failure is not null)
        {
            return false;
        }
    }

    /// <summary>
    /// Records an entry that a replica is about to apply, and applies it to the reference instance. Does nothing if the entry is already
    /// recorded, because another replica has applied it earlier.
    /// </summary>
    public void Add(LogEntry entry)
    {
        if (entry.Index <= Reference.Applied)
        {
            return;
        }

        try
        {
            var version = Reference.Version;
            var seen = Observation.Of(Reference, entry.ApplyTo(Reference), queries);
            invariant?.Invoke(Reference.Machine);
            Steps.Add((entry, seen));
            VersionSwitches += version > 0 && Reference.Version > version ? 1 : 0;
            Published = seen.Messages is [.., var last] ? (long)last.Number + 1 : Published;
        }
        catch (Exception failure)
        {
            Failure = (entry, failure);
            throw;
        }
    }
}
