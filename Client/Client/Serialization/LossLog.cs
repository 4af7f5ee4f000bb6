using System.Collections.Concurrent;

namespace Wetware.Client.Serialization;

/// <summary>Warns once about each thing that the values of a queue or a machine lose. Safe for concurrent use.</summary>
/// <param name="warn">Logs a warning.</param>
internal sealed class LossLog(Action<string> warn)
{
    /// <summary>Other programs choose the names of unknown members, so there is no end to them. The last warning says that it is the last.</summary>
    private const int WarningsMax = 256;

    private readonly ConcurrentDictionary<string, bool> _logged = new(StringComparer.Ordinal);
    private int _count;

    public void Warn(string problem)
    {
        if (Volatile.Read(ref _count) < WarningsMax && _logged.TryAdd(problem, value: true))
        {
            warn(Interlocked.Increment(ref _count) == WarningsMax ? $"{problem}. Further warnings of this kind are not logged" : problem);
        }
    }

    /// <summary>Reports stored data that this build has no member for.</summary>
    public void WarnUnplaced(string path) =>
        Warn(
            $"this build has no place for the stored {path}, and drops it; add a member of that name, with [JsonIgnore] if it is obsolete"
        );
}
