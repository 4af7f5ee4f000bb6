using System.Diagnostics;
using Wetware.AspNetCore.Api.Contracts;
using Wetware.AspNetCore.Api.Pipeline;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol;
using Wetware.Protocol.Queues;

namespace Wetware.AspNetCore.Api.Earlier;

/// <summary>
/// Commits a transaction atomically with the creation of its idempotency record. A second command then stores the response in that record.
/// </summary>
internal sealed class IdempotentTransaction(ApiCall call, IdempotencyRecord record, Func<TransactionResult, Reply> respond) : IQueueCommands
{
    /// <summary>
    /// The maximum number of times that a retry reads the record while it waits for the first attempt to store the response.
    /// </summary>
    private const int LooksMax = 5;

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(50);

    private QueueCommand? _sent;
    private QueueStatus? _status;
    private Reply? _replay;

    /// <summary>
    /// Whether the response reports the outcomes of publishes or deletions, and so must be stored. Any other response can be rebuilt from
    /// the record's own revision.
    /// </summary>
    private bool HasOutcomes => _sent!.Operations.Any(static one => one.Kind is OperationKind.Enqueue or OperationKind.Delete);

    /// <summary>Commits the transaction and returns its response. For a retry, returns the response of the first attempt.</summary>
    /// <param name="commit">Commits the transaction by calling this object's <c>ExecuteAsync</c>, and returns the HTTP response.</param>
    public async Task<Reply> RunAsync(Func<Task<Reply>> commit)
    {
        var reply = await commit();
        if (_replay is null && _status is QueueStatus.KeyChanged or QueueStatus.OffsetDiffers)
        {
            var isFirst = await record.StoreAsync(_sent!.Group, reply, revision: 0) != QueueStatus.KeyChanged;
            return isFirst || !await TryReplayAsync(_sent.Group) ? reply : _replay!;
        }

        if (_replay is null && _status == QueueStatus.Ok && HasOutcomes)
        {
            await record.StoreAsync(_sent!.Group, reply);
        }

        return _replay ?? reply;
    }

    public async ValueTask<QueueReply> ExecuteAsync(QueueCommand command, CancellationToken cancellationToken = default)
    {
        try
        {
            var reply = await SendAsync(command);
            _status = reply?.Status;
            if (_status is QueueStatus.Full or QueueStatus.AccountFull)
            {
                throw QueueFailures.Explain(_status.Value, "the request");
            }

            return reply ?? new() { Status = QueueStatus.Repeated };
        }
        catch (WetwareException failure) when (_sent is not null && failure.Reason is FailureReason.Exhausted or FailureReason.Storage)
        {
            // The cluster may be full because the first attempt took effect, so look for that attempt's record.
            if (await TryReplayAsync(_sent.Group))
            {
                return new() { Status = QueueStatus.Repeated };
            }

            if (!IdempotentCommands.IsSettlement(command))
            {
                throw;
            }

            return await call.Commands.ExecuteAsync(command, cancellationToken);
        }
    }

    /// <summary>
    /// Sends the transaction with the operations that create the record. Returns null if an earlier attempt has already created the record.
    /// </summary>
    private async Task<QueueReply?> SendAsync(QueueCommand command)
    {
        for (var since = Stopwatch.GetTimestamp(); ; )
        {
            _sent = await call.Commands.RouteAsync(command, call.Stop);
            var claim = record.Claim(_sent.Group);
            PeerText.Require(
                "the number of operations",
                claim.Length + _sent.Operations.Count,
                ExceededLimit.Of(QueueLimits.OperationsMax)
            );
            foreach (var former in await call.Account.FormerGroups.OfAsync(IdempotentCommands.PlaceOf(_sent), call.Stop))
            {
                if (await TryReplayAsync(former))
                {
                    return null;
                }
            }

            var reply = await call.Commands.TrySendAsync(QueueCommand.Transact([.. claim, .. _sent.Operations]), since, call.Stop);
            if (reply is not (null or { Status: QueueStatus.KeyChanged, Failed: 0 }))
            {
                return reply with
                {
                    Failed = Math.Max(0, reply.Failed - claim.Length),
                    Outcomes = [.. reply.Outcomes.Skip(claim.Length)],
                    Across = _sent.IsAcross ? _sent : null,
                };
            }

            if (reply is not null && await TryReplayAsync(_sent.Group))
            {
                return null;
            }
        }
    }

    private async Task<bool> TryReplayAsync(GroupId group)
    {
        var retry = new Retry(s_pause);
        for (var looks = 1; await record.ReadAsync(group) is { } known; looks++)
        {
            if (known.Reply is not null || !HasOutcomes || looks == LooksMax)
            {
                var revision = _sent!.Operations.Any(static one => one.Kind is OperationKind.Put or OperationKind.Delete)
                    ? known.Revision
                    : 0;
                var published =
                    from one in _sent.Operations
                    where one.Kind == OperationKind.Enqueue
                    select new Published(Acceptance.Committed);
                _replay = known.Reply ?? respond(new(revision, [.. published])) with { IsReplayed = true };
                return true;
            }

            await retry.DelayAsync(call.Stop);
        }

        return false;
    }
}
