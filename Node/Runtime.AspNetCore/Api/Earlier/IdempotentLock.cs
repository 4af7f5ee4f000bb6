using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Wetware.AspNetCore.Api.Pipeline;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;

namespace Wetware.AspNetCore.Api.Earlier;

/// <summary>
/// Acquires a lock once for all attempts of a request. The attempts share one ticket (a position in the lock's wait queue), which is
/// created in one transaction with the idempotency record. An attempt ends by storing the response, or by deleting the record and the
/// ticket. Both writes expect the record's revision, so only one succeeds. A new attempt changes that revision, so an earlier attempt that
/// gives up cannot delete the ticket.
/// </summary>
internal sealed class IdempotentLock(ApiCall call, IdempotencyRecord record, LockOptions options)
{
    private const int IdBytes = 16;
    private readonly string _name = call.Name();

    /// <summary>Acquires the lock, and returns the response; null if others hold the lock for longer than <c>wait</c>.</summary>
    public async Task<Reply?> AcquireAsync(TimeSpan wait, Func<LockLease, Reply> respond, CancellationToken waiting)
    {
        options.Validate();
        // Release 0.3.0 stores all responses about locks in Raft group 1, even for a lock in another group. So look there first.
        if (call.Group != GroupInfo.First && await record.ReadAsync(GroupInfo.First) is { Reply: { } earlier })
        {
            return earlier;
        }

        var waiter = new LockWaiter(call.Session.Locks.In(call.Group).StoreOf(_name), TimeProvider.System);
        var began = Stopwatch.GetTimestamp();
        for (var isNew = true; ; isNew = false)
        {
            var known = await ClaimAsync(takesOver: isNew);
            if (known.Reply is { } stored)
            {
                return stored;
            }

            var left = wait - Stopwatch.GetElapsedTime(began);
            (Ticket? Ticket, bool IsHeld) turn;
            try
            {
                turn = await waiter.ResumeAsync(IdOf(known.Intent), left > TimeSpan.Zero ? left : TimeSpan.Zero, waiting);
            }
            catch when (!call.Draining.IsCancellationRequested)
            {
                // Withdraw the ticket (the place in the lock's queue), unless this node is stopping. In that case the client will retry,
                // and still needs the ticket.
                await ((Task)TryWithdrawAsync(known)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                throw;
            }

            if (turn is ({ } ticket, true))
            {
                var reply = respond(ticket.Lease);
                var status = await record.StoreAsync(call.Group, reply, known.Revision);
                if (HasSucceeded(status ?? throw new WetwareException(FailureReason.OutcomeUnknown, $"lock '{_name}' was not confirmed")))
                {
                    return reply;
                }
            }
            else
            {
                await TryWithdrawAsync(known);
                if (turn.Ticket is not null)
                {
                    return (await record.ReadAsync(call.Group))?.Reply;
                }
            }
        }
    }

    private static string IdOf(ulong[] intent) => Convert.ToHexStringLower(MemoryMarshal.AsBytes(intent.AsSpan()));

    private async Task<Recorded> ClaimAsync(bool takesOver)
    {
        while (true)
        {
            var known = await record.ReadAsync(call.Group);
            if (known is not null && (known.Reply is not null || !takesOver))
            {
                return known;
            }

            var intent = known?.Intent ?? MemoryMarshal.Cast<byte, ulong>(RandomNumberGenerator.GetBytes(IdBytes)).ToArray();
            var reply = await CommitAsync(
                known is null
                    ? [.. record.Claim(call.Group, intent), .. Ticket.New(call.Group, _name, IdOf(intent), options).Write.Operations]
                    : record.TakeOver(known)
            );
            if (HasSucceeded(reply.Status))
            {
                return new(reply.Outcomes[^1].Revision, null, intent);
            }
        }
    }

    private Task<QueueReply> TryWithdrawAsync(Recorded known) =>
        CommitAsync([.. record.Forget(known.Revision), QueueOperation.Delete(KeyNames.Encode(Ticket.KeyOf(_name, IdOf(known.Intent))))]);

    private async Task<QueueReply> CommitAsync(QueueOperation[] operations) =>
        await call.Commands.ExecuteAsync(QueueCommand.Transact(Array.ConvertAll(operations, one => one.In(call.Group))), call.Stop);

    /// <summary>
    /// Whether a conditional write succeeded; false if another attempt changed the record first. Throws for any other failure.
    /// </summary>
    private bool HasSucceeded(QueueStatus status)
    {
        if (status != QueueStatus.KeyChanged)
        {
            QueueFailures.ThrowUnlessOk(status, _name);
        }

        return status == QueueStatus.Ok;
    }
}
