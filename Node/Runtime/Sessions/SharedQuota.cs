using Wetware.Core;

namespace Wetware.Host.Sessions;

/// <summary>
/// A resource of a node that all accounts share, such as the memory for values that clients store on the node. One account can take three
/// quarters of it, so that it leaves room for others. Invariant: the total is the sum over all accounts. Safe for concurrent use.
/// </summary>
/// <param name="limit">The most that all accounts together can take.</param>
/// <param name="units">The name of the unit, for error messages.</param>
internal sealed class SharedQuota(ExceededLimit limit, string units)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<PeerId, long> _taken = [];
    private long _total;

    /// <summary>What all accounts have taken.</summary>
    public long Total => Volatile.Read(ref _total);

    public long Limit => limit.Value;

    /// <summary>Charges an account, unless that exceeds a limit.</summary>
    /// <param name="account">The account; none to be limited by the total only.</param>
    /// <param name="amount">In the units of the limit.</param>
    public bool TryTake(in PeerId account, long amount)
    {
        Invariant.Check(amount >= 0);
        lock (_lock)
        {
            var own = _taken.GetValueOrDefault(account) + amount;
            var fits = _total + amount <= limit.Value && (account.IsNone || own <= limit.Value / 4 * 3);
            if (fits && amount > 0)
            {
                _taken[account] = own;
                _total += amount;
            }

            Invariant.Check(_total <= limit.Value);
            return fits;
        }
    }

    /// <inheritdoc cref="TryTake"/>
    /// <exception cref="WetwareException">It exceeds a limit.</exception>
    public void Take(in PeerId account, long amount)
    {
        if (!TryTake(account, amount))
        {
            throw Refusal(account, amount);
        }
    }

    /// <summary>Explains why an amount does not fit.</summary>
    public WetwareException Refusal(in PeerId account, long amount) =>
        new(
            FailureReason.Exhausted,
            Total + amount > limit.Value
                ? $"the node already has {limit.Value} {units}"
                : $"peer {account} already has three quarters of the {limit.Value} {units} that this node can have"
        )
        {
            Limit = limit,
        };

    /// <summary>Gives back what an account has taken.</summary>
    public void Return(in PeerId account, long amount)
    {
        lock (_lock)
        {
            _taken.Remove(account, out var own);
            Invariant.Check(amount >= 0 && amount <= own);
            _total -= amount;
            if (own > amount)
            {
                _taken.Add(account, own - amount);
            }

            Invariant.Check((_total > 0) == (_taken.Count > 0));
        }
    }
}
