using Wetware.AspNetCore.Api.Contracts;
using Wetware.AspNetCore.Api.Pipeline;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Machines;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;

namespace Wetware.AspNetCore.Api.Writes;

/// <summary>Idempotency keys for the requests that cannot share a command with their record. That is in the first group.</summary>
internal static class Idempotency
{
    /// <summary>
    /// Stores the response of a request that does no harm if it runs twice at the same time: it either sets a state, or takes leases.
    /// Of two attempts with leases, the later one gives its own back.
    /// </summary>
    public static Func<ApiCall, Task<Reply>> Remembered(Func<ApiCall, Task<Reply>> serve) =>
        call => IdempotencyRecord.Of(call) is { } record ? RememberAsync(call, record, serve) : serve(call);

    /// <summary>
    /// Executes a command of a state machine. The first attempt records a command place, and all attempts send the command there. So the
    /// machine itself recognises a repeat. Invariant: a recorded place is reused only after the record has the response.
    /// </summary>
    public static async Task<Reply> ExecuteAsync(ApiCall call, IdempotencyRecord record, MachineHandle handle)
    {
        var (known, isOwn) = await ClaimAsync(call, record, handle);
        if (known.Reply is { } stored)
        {
            return stored;
        }

        var (status, bytes) = await handle.Machine.ExecuteAtAsync(known.Place.Session, known.Place.Number, call.Body, call.Stop);
        var failure = status == MachineStatus.Ok ? null : new MachineFailures(handle.Machine.Name).Of(status, bytes, isQuery: false);
        if (failure is { Reason: FailureReason.OutcomeUnknown })
        {
            return (await record.ReadAsync(GroupInfo.First))?.Reply ?? throw failure;
        }

        if (failure is { IsTransient: true })
        {
            // The place keeps this refusal, so the next attempt needs another one.
            await call.Commands.ExecuteAsync(QueueCommand.Transact(record.Forget(known.Revision)), call.Stop);
            throw failure;
        }

        var reply = failure is null ? Reply.Raw(bytes) : Reply.Of(Problem.Of(failure)!);
        if (await record.StoreAsync(GroupInfo.First, reply) == QueueStatus.Ok && isOwn)
        {
            handle.Release(known.Place);
        }

        return reply with
        {
            IsReplayed = !isOwn,
        };
    }

    private static async Task<(Recorded Known, bool IsOwn)> ClaimAsync(ApiCall call, IdempotencyRecord record, MachineHandle handle)
    {
        while (true)
        {
            if (await record.ReadAsync(GroupInfo.First) is { } known)
            {
                return (known, false);
            }

            var place = await handle.TakeAsync(call.Stop);
            var claim = await call.Commands.ExecuteAsync(QueueCommand.Transact(record.Claim(GroupInfo.First, place)), call.Stop);
            if (claim.Status != QueueStatus.KeyChanged)
            {
                QueueFailures.ThrowUnlessOk(claim.Status, Parameter.IdempotencyKey.Name);
                return (new(claim.Outcomes[^1].Offset, null, place), true);
            }

            handle.Release(place);
        }
    }

    private static async Task<Reply> RememberAsync(ApiCall call, IdempotencyRecord record, Func<ApiCall, Task<Reply>> serve)
    {
        while (true)
        {
            if (await record.ReadAsync(GroupInfo.First) is { Reply: { } stored })
            {
                return stored;
            }

            Reply reply;
            try
            {
                reply = await serve(call);
            }
            catch (WetwareException failure) when (failure.Reason is FailureReason.Conflict or FailureReason.NotFound)
            {
                // Another attempt may have been faster.
                if (await record.ReadAsync(GroupInfo.First) is { Reply: { } faster })
                {
                    return faster;
                }

                throw;
            }

            var status = reply.Lifetime > TimeSpan.Zero ? await record.StoreAsync(GroupInfo.First, reply, isNew: true) : QueueStatus.Ok;
            if (status != QueueStatus.KeyChanged)
            {
                // The leases of a stored response belong to the next attempt too.
                return status is QueueStatus.Ok or null ? reply with { Undo = null } : reply;
            }

            await reply.DiscardAsync();
        }
    }
}
