namespace Wetware.Testing.Deterministic.Os;

/// <summary>Who has taken each sort of lock and lease last. A process that holds a long one and keeps taking short ones holds both.</summary>
internal sealed class Leases
{
    /// <summary>Lengths within a factor of two are one sort, so that a time to live with jitter is not thousands.</summary>
    private readonly SortedDictionary<(LeaseKind Kind, int Magnitude), TakenLease> _latest = [];

    public IEnumerable<TakenLease> Latest => _latest.Values;

    /// <summary>Runs inside a hook when a process takes one, so it may only queue work.</summary>
    public Action<TakenLease>? OnTaken { get; set; }

    public TakenLease LatestLike(TakenLease lease) => _latest[lease.Sort];

    public void Note(TakenLease lease)
    {
        var longest = _latest.GetValueOrDefault(lease.Sort)?.Length > lease.Length ? _latest[lease.Sort].Length : lease.Length;
        _latest[lease.Sort] = lease with { Length = longest };
        OnTaken?.Invoke(lease);
    }
}
