using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// The locks that a transaction requires. Each is a condition on the revision of the holder's ticket, the key that stands for its claim.
/// The condition fails when the lock is lost, but also after each renewal, which changes the revision. So a transaction whose condition
/// fails is sent again with the new revision, for as long as the ticket exists.
/// </summary>
internal sealed class LockConditions(ILockKeys keys)
{
    private readonly Dictionary<int, LockLease> _leases = [];
    private int _retries;

    public static WetwareException Lost(string name) =>
        new(FailureReason.Conflict, $"lock '{name}' is lost: it expired or was released, and another holder may have it");

    /// <summary>Records that an operation of the transaction requires a lock, and returns the condition to put at that index.</summary>
    /// <param name="index">The index of the operation.</param>
    /// <param name="lease">The lease.</param>
    /// <param name="revision">The last known revision of its ticket.</param>
    public QueueOperation Add(int index, LockLease lease, ulong revision)
    {
        // A revision of 0 would require that the ticket does not exist.
        ArgumentOutOfRangeException.ThrowIfZero(lease.FencingToken, nameof(lease));
        _leases[index] = lease;
        return new Ticket(lease, Permits: 1, revision).Condition;
    }

    /// <summary>
    /// Replaces the failed lock condition of a transaction by one with the ticket's current revision, so that the transaction can be sent
    /// again. Returns false if the transaction has not failed on a lock condition.
    /// </summary>
    /// <exception cref="WetwareException">The lock is lost, or no quorum answered. The transaction had no effect.</exception>
    public async ValueTask<bool> TryUpdateAsync(QueueReply reply, List<QueueOperation> operations, CancellationToken cancellationToken)
    {
        if (reply.Status != QueueStatus.KeyChanged || !_leases.TryGetValue(reply.Failed, out var lease))
        {
            return false;
        }

        var ticket = await new TicketStore(keys, lease.Group, lease.Name).FindAsync(lease, cancellationToken).ConfigureAwait(false);
        operations[reply.Failed] = ticket?.Condition ?? throw Lost(lease.Name);
        return ++_retries <= LockLimits.ConditionRetriesMax + _leases.Count
            ? true
            : throw new WetwareException(
                FailureReason.Unavailable,
                $"lock '{lease.Name}' is renewed more often than the transaction can be committed; use a longer time to live"
            );
    }
}
