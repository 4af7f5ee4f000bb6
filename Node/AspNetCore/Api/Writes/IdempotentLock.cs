using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Wetware.AspNetCore.Api.Pipeline;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;

namespace Wetware.AspNetCore.Api.Writes;

/// <summary>
/// Acquires a lock once for all attempts of a request, which wait with one ticket. The record is created with the ticket, in its placement
/// group. An attempt either stores the response, or deletes both. Each expects the record's revision, so only one of the two happens.
/// </summary>
internal sealed class IdempotentLock(ApiCall call, IdempotencyRecord record, LockOptions options)
{
    private readonly string _name = call.Name();

    /// <summary>Returns null if others keep the lock for longer than the wait.</summary>
    public async Task<Reply?> AcquireAsync(TimeSpan wait, Func<LockLease, Reply> respond, CancellationToken waiting)
    {
        options.Validate();
        // Release 0.3.0 stores all responses about locks in the first group.
        if (call.Group != GroupInfo.First && await record.ReadAsync(GroupInfo.First) is { Reply: { } earlier })
        {
            return earlier;
        }

        var waiter = new LockWaiter(call.Session.Locks.In(call.Group).StoreOf(_name), TimeProvider.System);
        for (var began = Stopwatch.GetTimestamp(); ; )
        {
            var known = await ClaimAsync();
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
            catch
            {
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
            else if (await TryWithdrawAsync(known) && turn.Ticket is not null)
            {
                return null;
            }
        }
    }

    private static string IdOf(ulong[] intent) => Convert.ToHexStringLower(MemoryMarshal.AsBytes(intent.AsSpan()));

    private async Task<Recorded> ClaimAsync()
    {
        while (true)
        {
            if (await record.ReadAsync(call.Group) is { } known)
            {
                return known;
            }

            var intent = new ulong[2];
            RandomNumberGenerator.Fill(MemoryMarshal.AsBytes(intent.AsSpan()));
            await TryCommitAsync([
                .. record.Claim(call.Group, intent),
                .. Ticket.New(call.Group, _name, IdOf(intent), options).Write.Operations,
            ]);
        }
    }

    private Task<bool> TryWithdrawAsync(Recorded known) =>
        TryCommitAsync([.. record.Forget(known.Revision), QueueOperation.Delete(KeyNames.Encode(Ticket.KeyOf(_name, IdOf(known.Intent))))]);

    private async Task<bool> TryCommitAsync(QueueOperation[] operations)
    {
        var command = QueueCommand.Transact(Array.ConvertAll(operations, operation => operation.In(call.Group)));
        return HasSucceeded((await call.Commands.ExecuteAsync(command, call.Stop)).Status);
    }

    /// <summary>Returns false if another attempt was faster.</summary>
    private bool HasSucceeded(QueueStatus status)
    {
        if (status != QueueStatus.KeyChanged)
        {
            QueueFailures.ThrowUnlessOk(status, _name);
        }

        return status == QueueStatus.Ok;
    }
}
