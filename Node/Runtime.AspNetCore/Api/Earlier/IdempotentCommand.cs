using Wetware.AspNetCore.Api.Contracts;
using Wetware.AspNetCore.Api.Pipeline;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Machines;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;

namespace Wetware.AspNetCore.Api.Earlier;

/// <summary>
/// Executes a state machine's command once for all requests with the same idempotency key. The key's record is in Raft group 1.
/// </summary>
internal static class IdempotentCommand
{
    /// <summary>
    /// Executes the command with the protocol of earlier releases. Returns null if the current protocol applies instead: the cluster has
    /// reached level 5 (the version of the replicated behaviour), and no earlier attempt has left a record.
    /// </summary>
    public static async Task<Reply?> TryExecuteAsync(ApiCall call, MachineHandle handle, int version)
    {
        // A replica that has reached the cluster level FeatureLevel.IdempotencyKeys has all records that were written below that level, so
        // a stale read is enough. Any other replica catches up through a linearizable read.
        var record = IdempotencyRecord.Of(call)!;
        var known = await record.ReadAsync(GroupInfo.First, isStale: await call.Account.HasLevelAsync(FeatureLevel.IdempotencyKeys));
        return known is null && await call.Account.HasLevelAsync(FeatureLevel.IdempotencyKeys)
            ? null
            : await ExecuteAsync(call, record, handle, version);
    }

    /// <summary>
    /// Executes a command of a state machine. The first attempt records a command place (a session and a sequence number), and every
    /// attempt sends the command with that place, so the machine itself recognises a retry. Invariant: a place is released for reuse only
    /// after the record has the response.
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
