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
    /// <summary>Stores the response of a request that sets a state, and so does no harm if it runs twice at the same time.</summary>
    public static Func<ApiCall, Task<Reply>> Remembered(Func<ApiCall, Task<Reply>> serve) =>
        call => IdempotencyRecord.Of(call) is { } record ? RememberAsync(call, record, serve) : serve(call);

    /// <summary>
    /// Executes a command of a state machine. The first attempt records a command place, and all attempts send the command there. So the
    /// machine itself recognises a repeat. Invariant: a recorded place is reused only after the record has the response.
    /// </summary>
    public static async Task<Reply> ExecuteAsync(ApiCall call, IdempotencyRecord record, MachineHandle handle, int version)
    {
        var (known, isOwn) = await ClaimAsync(call, record, TakeAsync, Release);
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
            // The place keeps this refusal, so the next attempt needs another one.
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

    /// <summary>
    /// Serves a request in two steps. The result of the first is recorded, so that a repeat acts on the same objects, even if their name
    /// belongs to others by then.
    /// </summary>
    /// <param name="call">The request.</param>
    /// <param name="resolve">Finds the objects, and changes nothing.</param>
    /// <param name="apply">Changes them. It can run more than once.</param>
    public static async Task<Reply> ResolveOnceAsync(ApiCall call, Func<Task<ulong[]>> resolve, Func<ulong[], Task<Reply>> apply)
    {
        if (IdempotencyRecord.Of(call) is not { } record)
        {
            return await apply(await resolve());
        }

        Recorded known;
        bool isOwn;
        try
        {
            (known, isOwn) = await ClaimAsync(call, record, resolve, release: null);
        }
        catch (WetwareException failure) when (failure.Reason is FailureReason.Exhausted or FailureReason.Storage)
        {
            throw new WetwareException(
                failure.Reason,
                $"{failure.Message}; without an Idempotency-Key, this request needs no room",
                failure
            )
            {
                Limit = failure.Limit,
            };
        }

        if (known.Reply is { } stored)
        {
            return stored;
        }

        var reply = await apply(known.Intent);
        await record.StoreAsync(GroupInfo.First, reply);
        return reply with { IsReplayed = !isOwn };
    }

    /// <summary>Returns the record of a request. If there is none, this attempt chooses the intent.</summary>
    public static async Task<(Recorded Known, bool IsOwn)> ClaimAsync(
        ApiCall call,
        IdempotencyRecord record,
        Func<Task<ulong[]>> choose,
        Action<ulong[]>? release
    )
    {
        while (true)
        {
            if (await record.ReadAsync(GroupInfo.First) is { } known)
            {
                return (known, false);
            }

            ulong[] intent;
            try
            {
                intent = await choose();
            }
            catch (WetwareException failure) when (failure.Reason == FailureReason.NotFound)
            {
                // Another attempt may have been faster.
                if (await record.ReadAsync(GroupInfo.First) is { } faster)
                {
                    return (faster, false);
                }

                throw;
            }

            try
            {
                var claim = await call.Commands.ExecuteAsync(QueueCommand.Transact(record.Claim(GroupInfo.First, intent)), call.Stop);
                if (claim.Status != QueueStatus.KeyChanged)
                {
                    QueueFailures.ThrowUnlessOk(claim.Status, Parameter.IdempotencyKey.Name);
                    return (new(claim.Outcomes[^1].Offset, null, intent), true);
                }
            }
            catch (WetwareException failure) when (failure.Reason is FailureReason.Exhausted or FailureReason.Storage)
            {
                release?.Invoke(intent);
                throw;
            }

            release?.Invoke(intent);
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

            if (await record.StoreAsync(GroupInfo.First, reply, revision: 0) != QueueStatus.KeyChanged)
            {
                return reply;
            }
        }
    }
}
