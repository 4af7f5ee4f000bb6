using Wetware.AspNetCore.Api.Contracts;
using Wetware.AspNetCore.Api.Pipeline;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.AspNetCore.Api.Writes;

/// <summary>A request that is one <see cref="QueueTransaction"/>.</summary>
/// <param name="call">The request.</param>
/// <param name="build">Adds the operations to the transaction. It can run more than once.</param>
/// <param name="respond">Makes the response to a success.</param>
internal sealed class TransactionRequest(ApiCall call, Func<QueueTransaction, ValueTask> build, Func<TransactionResult, Reply> respond)
{
    /// <summary>The response if a condition of the transaction fails; null for the usual one with status 409.</summary>
    public Reply? Unmet { get; init; }

    public static Task<Reply> RunAsync(ApiCall call, Action<QueueTransaction> build, Func<TransactionResult, Reply> respond) =>
        new TransactionRequest(
            call,
            transaction =>
            {
                build(transaction);
                return default;
            },
            respond
        ).RunAsync();

    public async Task<Reply> RunAsync()
    {
        while (true)
        {
            var transaction = call.Session.Queues.Transaction(call.Group).WithIdempotencyKey(call.IdempotencyKey);
            await build(transaction);
            try
            {
                var done = await transaction.CommitWithRevisionAsync(call.Stop);
                return respond(new(done.Revision, [.. done.Published.Select(Published.Of)])) with { IsReplayed = done.IsReplayed };
            }
            catch (WetwareException) when (transaction.HasStaleRead)
            {
                // A key has changed since it was read, but may still meet the condition. Try again.
            }
            catch (WetwareException failure) when (IsResult(transaction.Reply, failure))
            {
                return (Unmet ?? Reply.Of(Problem.Of(failure)!)) with { IsReplayed = transaction.Reply!.IsReplayed };
            }
        }
    }

    /// <summary>Whether a failure is the request's final result, which a retry with the same idempotency key gets too.</summary>
    private static bool IsResult(QueueReply? reply, WetwareException failure) =>
        reply?.Status switch
        {
            QueueStatus.KeyChanged or QueueStatus.OffsetDiffers => failure is { Reason: FailureReason.Conflict } and not KeyReusedException,
            QueueStatus.Repeated or QueueStatus.Ok => true,
            _ => false,
        };
}
