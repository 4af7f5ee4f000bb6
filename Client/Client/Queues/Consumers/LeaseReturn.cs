using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>Gives back prefetched messages, which no handler has seen. They use no attempt, and stay in their order.</summary>
internal static class LeaseReturn
{
    /// <summary>Ends the leases of one queue. Does not throw: a lease that could not be ended is no longer renewed, and expires.</summary>
    /// <param name="slots">The messages, the oldest first. One operation ends a whole run.</param>
    /// <param name="keepsPlace">Whether the cluster puts each at the front of the queue. Otherwise, each goes to the end.</param>
    /// <param name="patience">How long to try.</param>
    public static async Task SendAsync(IReadOnlyList<LeaseSlot> slots, bool keepsPlace, TimeSpan patience)
    {
        foreach (var slot in slots)
        {
            slot.Lease!.BeginReturn();
        }

        var leases = slots.Where(static slot => !slot.IsCovered).Select(static slot => slot.Lease!);
        var held = (keepsPlace ? leases.Reverse() : leases).Where(static lease => !lease.IsLost).ToArray();
        if (held.Length == 0)
        {
            return;
        }

        var commands = held[0].Binding.Commands;
        var all = Array.ConvertAll(held, lease => lease.Release() with { KeepsPlace = keepsPlace, IsUnseen = true });
        using var limit = new CancellationTokenSource(patience);
        try
        {
            if (await ExecuteAsync(all).ConfigureAwait(false) is { Status: QueueStatus.LeaseLost } && all.Length > 1)
            {
                await Task.WhenAll(all.Select(one => ExecuteAsync([one]))).ConfigureAwait(false);
            }
        }
        catch (Exception failure) when (failure is WetwareException or OperationCanceledException or ObjectDisposedException)
        {
            // The consumer's next command meets the same failure, and reports it.
        }

        Task<QueueReply> ExecuteAsync(QueueOperation[] operations) =>
            commands.ExecuteAsync(QueueCommand.Transact(operations), limit.Token).AsTask();
    }
}
