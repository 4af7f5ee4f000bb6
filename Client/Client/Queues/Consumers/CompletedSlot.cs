using System.Runtime.CompilerServices;
using Wetware.Core.Threading;

namespace Wetware.Client;

/// <summary>Takes a lease from <see cref="Lease.Complete"/> to its ack.</summary>
internal sealed class CompletedSlot(Consumer consumer) : LeaseSlot(consumer)
{
    /// <summary>Sends the ack, and reports its failure. Does not throw.</summary>
    [AsyncMethodBuilder(typeof(PooledTaskBuilder))]
    public async ValueTask AckAsync(bool rides, CancellationToken limit = default)
    {
        var lease = Lease!;
        try
        {
            await lease.SendCompletedAsync(rides, limit).ConfigureAwait(false);
        }
        catch (Exception unsettled)
        {
            await Consumer.RecoverAckAsync(lease, unsettled, lease.IsCovered).ConfigureAwait(false);
        }

        Consumer.OnSettled(this);
    }
}
