using Wetware.Core;

namespace Wetware.Host.Services.Names;

/// <summary>
/// Limits the number of names in the cluster and in each environment (namespace). It counts the names that the last sweep (a periodic scan
/// of all names) has read, plus the puts of this node that the sweep may have missed. Safe for concurrent use.
/// </summary>
internal sealed class NameCount
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, int> _counts = [with(StringComparer.Ordinal)];
    private readonly List<Put> _puts = [];
    private int _total;

    /// <summary>Counts the write of a name (a put) before that write starts.</summary>
    /// <exception cref="WetwareException">There is no room.</exception>
    public Put Begin(string environment)
    {
        lock (_lock)
        {
            if (_total >= Limits.NamesMax || _counts.GetValueOrDefault(environment) >= Limits.EnvironmentNamesMax)
            {
                var (what, limit) =
                    _total >= Limits.NamesMax
                        ? ("the registry", ExceededLimit.Of(Limits.NamesMax))
                        : ($"environment '{environment}'", ExceededLimit.Of(Limits.EnvironmentNamesMax));
                throw new WetwareException(FailureReason.Exhausted, $"{what} already has {limit.Value} names") { Limit = limit };
            }

            Add(environment);
            _puts.Add(new Put(environment));
            Invariant.Check(_puts.Count <= _total);
            return _puts[^1];
        }
    }

    /// <summary>
    /// Called before a sweep reads the names. Puts that have ended are forgotten, because the sweep will see their names.
    /// </summary>
    public void BeginSweep()
    {
        lock (_lock)
        {
            _puts.RemoveAll(static put => put.HasEnded);
        }
    }

    /// <summary>Called after a sweep, with the environment of each name that remains. Replaces the counts.</summary>
    public void EndSweep(IEnumerable<string> environments)
    {
        lock (_lock)
        {
            _counts.Clear();
            _total = 0;
            foreach (var environment in environments.Concat(_puts.Select(static put => put.Environment)))
            {
                Add(environment);
            }
        }
    }

    private void Add(string environment) => (_counts[environment], _total) = (_counts.GetValueOrDefault(environment) + 1, _total + 1);

    /// <summary>A put that is being counted. Dispose of it when the write has ended.</summary>
    public sealed class Put(string environment) : IDisposable
    {
        private volatile bool _hasEnded;

        public string Environment => environment;

        public bool HasEnded => _hasEnded;

        public void Dispose() => _hasEnded = true;
    }
}
