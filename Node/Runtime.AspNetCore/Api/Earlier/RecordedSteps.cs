using Wetware.AspNetCore.Api.Contracts;
using Wetware.AspNetCore.Api.Pipeline;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;

namespace Wetware.AspNetCore.Api.Earlier;

/// <summary>Records a request with commits of its own, in the first group.</summary>
internal static class RecordedSteps
{
    /// <param name="call">The request.</param>
    /// <param name="record">Its record.</param>
    /// <param name="resolve">Finds its objects. They are recorded, so that a repeat spares later ones with their name.</param>
    /// <param name="apply">Changes them. It can run more than once.</param>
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
