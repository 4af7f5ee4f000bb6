using System.Diagnostics;
using Wetware.AspNetCore.Api.Pipeline;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;

namespace Wetware.AspNetCore.Api.Earlier;

/// <summary>
/// Leases messages once for all attempts of a request. The first attempt records a queue and a command place (a session and a sequence
/// number). Every attempt sends its lease command with these, so the cluster recognises a retry. A lease that finds no messages has no
/// effect, so its record is deleted.
/// </summary>
/// <param name="call">The request.</param>
/// <param name="record">The request's idempotency record.</param>
/// <param name="deliver">Makes the response from a reply of a queue; null if there are no messages.</param>
internal sealed class IdempotentLease(ApiCall call, IdempotencyRecord record, Func<QueueId, QueueReply, Reply?> deliver)
{
    /// <summary>Leases the messages, or replays the stored response. Returns null if no message is ready.</summary>
    public async Task<Reply?> RunAsync(QueueCommand wanted)
    {
        record.IntentLifetime = TimeSpan.FromMilliseconds(wanted.VisibilityMilliseconds);
        for (var since = Stopwatch.GetTimestamp(); await TryClaimAsync(wanted.Queue) is var (known, isOwn); )
        {
            if (known.Reply is { } stored)
            {
                return stored;
            }

            var queue = new QueueId((uint)known.Intent[1]) { Group = new(known.Intent[0]) };
            var leased = await call.Commands.TryLeaseAtAsync(
                QueueCommand.Lease(queue, wanted.Count, wanted.VisibilityMilliseconds) with
                {
                    Sharing = wanted.Sharing,
                },
                PlaceOf(known.Intent),
                since,
                call.Stop
            );
            if (leased is { Messages.Count: > 0 })
            {
                // A repeat of the request gets the same leases, so they are not given back even if this response is not delivered.
                var reply = deliver(queue, leased)! with { Undo = null, IsReplayed = !isOwn };
                if (isOwn && await record.StoreAsync(GroupInfo.First, reply, known.Revision) is not null)
                {
                    Release(known.Intent);
                }

                return reply;
            }

            await call.Commands.ExecuteAsync(QueueCommand.Transact(record.Forget(known.Revision)), call.Stop);
            if (isOwn && leased?.Status != QueueStatus.SessionUnknown)
            {
                Release(known.Intent);
                if (leased is not null)
                {
                    return deliver(queue, leased);
                }
            }
        }

        var unrecorded = await call.Commands.ExecuteAsync(wanted, call.Stop);
        return deliver(call.Commands.Moves.Follow(wanted.Queue), unrecorded);
    }

    private static CommandPlace PlaceOf(ulong[] intent) => new(intent[2], intent[3]);

    /// <summary>
    /// Finds or creates the request's record. Returns null if the cluster is too full to store it. The lease then proceeds without a
    /// record, because consuming messages is what frees space.
    /// </summary>
    private async Task<(Recorded Known, bool IsOwn)?> TryClaimAsync(QueueId wanted)
    {
        try
        {
            return await RecordedSteps.ClaimAsync(call, record, TakeAsync, Release);
        }
        catch (WetwareException failure) when (failure.Reason is FailureReason.Exhausted or FailureReason.Storage)
        {
            return null;
        }

        async Task<ulong[]> TakeAsync()
        {
            var queue = call.Commands.Moves.Follow(wanted);
            var place = await call.Account.PlacesIn(queue.Group).TakeAsync(call.Stop);
            return [queue.Group.Value, queue.Value, place.Session, place.Number];
        }
    }

    private void Release(ulong[] intent) => call.Account.PlacesIn(new(intent[0])).Release(PlaceOf(intent));
}
