using Wetware.Protocol.Machines;
using Wetware.Queue.Applications;

namespace Wetware.Testing.Machines;

/// <summary>The committed log of a run, and how one instance behaved that applied all of it and never loaded a snapshot.</summary>
/// <param name="registration">The machine.</param>
/// <param name="queries">All queries of the scenario.</param>
/// <param name="invariant">Checks the instance after each entry.</param>
internal sealed class Journal(MachineRegistration registration, byte[][] queries, Action<IReplicatedMachine>? invariant)
{
    public MachineRegistration Registration => registration;

    public byte[][] Queries => queries;

    public MachineCore Reference { get; } = new(registration);

    public List<(LogEntry Entry, Observation Seen)> Steps { get; } = [];

    /// <summary>The entry at which the instance or its invariant threw, and the exception.</summary>
    public (LogEntry Entry, Exception Exception)? Failure { get; private set; }

    public long SnapshotsLoaded { get; set; }

    public long VersionSwitches { get; private set; }

    public long Published { get; private set; }

    /// <summary>A replica is about to apply an entry. Only the first one to reach it adds it.</summary>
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
