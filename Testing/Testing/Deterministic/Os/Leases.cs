namespace Wetware.Testing.Deterministic.Os;

/// <summary>
/// Records the latest holder of each class of lock or lease, so that faults can be aimed at holders. A class is a kind together with a
/// rough length, so a process that holds a long lease and keeps taking short ones is known to hold both.
/// </summary>
internal sealed class Leases
{
    /// <summary>Lengths within a factor of two form one class, so that times to live with jitter do not create thousands.</summary>
    private readonly SortedDictionary<(LeaseKind Kind, int Magnitude), TakenLease> _latest = [];

    public IEnumerable<TakenLease> Latest => _latest.Values;

    /// <summary>Called inside a hook when a process takes a lease, so it may only queue work.</summary>
    public Action<TakenLease>? OnTaken { get; set; }

    public TakenLease LatestLike(TakenLease lease) => _latest[lease.Sort];

    public void Note(TakenLease lease)
    {
        var longest = _latest.GetValueOrDefault(lease.Sort)?.Length > lease.Length ? _latest[lease.Sort].Length : lease.Length;
        _latest[lease.Sort] = lease with { Length = longest };
        OnTaken?.Invoke(lease);
    }
}
