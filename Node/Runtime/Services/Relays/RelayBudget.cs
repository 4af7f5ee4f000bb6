using System.Threading.RateLimiting;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Platform.Net;

namespace Wetware.Host.Services.Relays;

/// <summary>The limits that all relayed connections of a node share. Safe for concurrent use.</summary>
/// <param name="clock">The clock for the rate limit.</param>
/// <param name="accountCircuitsMax">The most connections of one account.</param>
internal sealed class RelayBudget(TimeProvider clock, int accountCircuitsMax)
{
    private readonly RateLimiter _line = Permits.Of(1);
    private readonly Lock _gate = new();
    private readonly Dictionary<PeerId, int> _accounts = [];
    private readonly TokenBucketLimiter _bytes = new(Limits.BytesPerSecondMax, burst: Limits.BytesPerSecondMax, clock);
    private int _circuits;

    /// <summary>Adds a connection, if the limits allow it. The last slots are reserved for nodes of the cluster.</summary>
    /// <returns>Why it is refused; null if it was added. Then <see cref="Leave"/> must follow.</returns>
    public string? Enter(PeerId account, bool isNode)
    {
        lock (_gate)
        {
            var own = _accounts.GetValueOrDefault(account);
            var max = isNode ? Limits.CircuitsMax : Math.Max(Limits.ClientCircuitsMax, accountCircuitsMax);
            if (_circuits >= max || own >= accountCircuitsMax)
            {
                return own >= accountCircuitsMax
                    ? $"this node already relays {own} connections for {account}"
                    : $"this node already relays {_circuits} connections";
            }

            _accounts[account] = own + 1;
            _circuits++;
            Check();
            return null;
        }
    }

    /// <summary>Releases the slot of a connection that has ended.</summary>
    public void Leave(PeerId account)
    {
        lock (_gate)
        {
            var left = _accounts[account] - 1;
            Invariant.Check(left >= 0 && _circuits > 0);
            _circuits--;
            if (left == 0)
            {
                _accounts.Remove(account);
            }
            else
            {
                _accounts[account] = left;
            }

            Check();
        }
    }

    /// <summary>
    /// Waits until the rate limit allows this many bytes. A caller that cancels while it is queued uses none of the limit.
    /// </summary>
    public async Task PassAsync(int bytes, CancellationToken cancellationToken)
    {
        using var permit = await _line.AcquireAsync(1, cancellationToken).ConfigureAwait(false);

        // Only one caller at a time waits for the rate limit, and this wait is not cancelled. So a cancelled sender is charged for at most
        // one piece of data that it never sends.
        await _bytes.WaitAsync(bytes, CancellationToken.None).ConfigureAwait(false);
    }

    /// <summary>Invariant: the total is within the limit, and equals the sum over all accounts.</summary>
    private void Check() => Invariant.Check(_circuits <= Limits.CircuitsMax && _accounts.Values.Sum() == _circuits);
}
