using Wetware.AspNetCore.Api.Contracts;
using Wetware.AspNetCore.Api.Pipeline;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Machines;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;

namespace Wetware.AspNetCore.Api.Earlier;

/// <summary>The idempotency key of a command for a state machine. Its record is in the first group.</summary>
internal static class IdempotentCommand
{
    /// <summary>Returns null if the cluster has level 5, and no attempt from before has left a record.</summary>
    public static async Task<Reply?> TryExecuteAsync(ApiCall call, MachineHandle handle, int version)
    {
        // A replica at that cluster level (the version of the replicated behaviour) has all records of earlier attempts, so a stale read is
        // enough. Any other replica catches up through a linearizable read.
        var record = IdempotencyRecord.Of(call)!;
        var known = await record.ReadAsync(GroupInfo.First, isStale: await call.Account.HasLevelAsync(FeatureLevel.IdempotencyKeys));
        return known is null && await call.Account.HasLevelAsync(FeatureLevel.IdempotencyKeys)
            ? null
            : await ExecuteAsync(call, record, handle, version);
    }

    /// <summary>
    /// Executes a command of a state machine. The first attempt records a command place, and all attempts send the command there. So the
    /// machine itself recognises a repeat. Invariant: a recorded place is reused only after the record has the response.
    /// </summary>
    private static async Task<Reply> ExecuteAsync(ApiCall call, IdempotencyRecord record, MachineHandle handle, int version)
    {
        var (known, isOwn) = await RecordedSteps.ClaimAsync(call, record, TakeAsync, Release);
        if (known.Reply is { } stored)
        {
            return stored;
        }

        var (status, bytes) = await handle.Machine.ExecuteAtAsync(known.Intent[0], known.Intent[1], call.Body, version, call.Stop);
        var failure = status == MachineStatus.Ok ? null : new MachineFailures(handle.Machine.Name).Of(status, bytes, isQuery: false);
        if (failure is { Reason: FailureReason.OutcomeUnknown })
        {
            return (await record.ReadAsync(GroupInfo.First))?.Reply ?? throw failure;
        }

        if (failure is { IsTransient: true })
        {
            // The state machine would replay this refusal for the recorded session and number, so delete the record: the next attempt needs
            // new ones.
            await call.Commands.ExecuteAsync(QueueCommand.Transact(record.Forget(known.Revision)), call.Stop);
            throw failure;
        }

        var reply = failure is null ? Reply.Raw(bytes) : Reply.Of(Problem.Of(failure)!);
        if (await record.StoreAsync(GroupInfo.First, reply) == QueueStatus.Ok && isOwn)
        {
            Release(known.Intent);
        }

        return reply with
        {
            IsReplayed = !isOwn,
        };

        async Task<ulong[]> TakeAsync()
        {
            var place = await handle.Places.TakeAsync(call.Stop);
            return [place.Session, place.Number];
        }

        void Release(ulong[] place) => handle.Places.Release(new(place[0], place[1]));
    }
}
