using Wetware.AspNetCore.Api.Contracts;
using Wetware.AspNetCore.Api.Pipeline;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;

namespace Wetware.AspNetCore.Api.Earlier;

/// <summary>
/// Makes a request idempotent with a record in Raft group 1, which is written in separate commits from the request's own changes.
/// </summary>
internal static class RecordedSteps
{
    /// <param name="call">The request.</param>
    /// <param name="record">The request's idempotency record.</param>
    /// <param name="resolve">
    /// Finds the ids of the objects to change. The ids are recorded, so that a retry does not touch a newer object with the same name.
    /// </param>
    /// <param name="apply">Changes those objects. It can run more than once.</param>
    public static async Task<Reply> RunAsync(
        ApiCall call,
        IdempotencyRecord record,
        Func<Task<ulong[]>>? resolve,
        Func<ulong[], Task<Reply>> apply
    )
    {
        while (true)
        {
            var known = await record.ReadAsync(GroupInfo.First);
            Reply reply;
            try
            {
                known ??= resolve is null ? null : (await ClaimAsync(call, record, resolve, release: null)).Known;
                if (known?.Reply is { } stored)
                {
                    return stored;
                }

                reply = await apply(known?.Intent ?? []);
            }
            catch (WetwareException failure)
                when (failure is { Reason: FailureReason.Conflict or FailureReason.NotFound } and not KeyReusedException)
            {
                reply = Reply.Of(Problem.Of(failure)!);
            }

            if (await record.StoreAsync(GroupInfo.First, reply, known?.Revision ?? 0) != QueueStatus.KeyChanged)
            {
                return reply;
            }
        }
    }

    /// <summary>
    /// Returns the record of a request, and whether this attempt created it. A new record gets its intent (the ids that all attempts must
    /// use) from <c>choose</c>.
    /// </summary>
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
                // A concurrent attempt of this request may have just deleted the object. If so, use that attempt's record.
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
                    return (new(claim.Outcomes[^1].Revision, null, intent), true);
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
}
