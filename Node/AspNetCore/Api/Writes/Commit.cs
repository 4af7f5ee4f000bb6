using System.Diagnostics;
using Wetware.AspNetCore.Api.Contracts;
using Wetware.AspNetCore.Api.Pipeline;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;

namespace Wetware.AspNetCore.Api.Writes;

/// <summary>The result of a <see cref="Commit"/>.</summary>
/// <param name="Revision">The revision of the changed keys; 0 if none has changed.</param>
/// <param name="Published">What has become of each message.</param>
internal readonly record struct Committed(ulong Revision, IReadOnlyList<Published> Published);

/// <summary>
/// The operations of a request as one transaction. The record of an idempotency key is created in the same command, so either both exist or
/// neither. Not safe for concurrent use.
/// </summary>
internal sealed class Commit(ApiCall call)
{
    /// <summary>A revision that no key has. A condition that is known to fail is still sent, so that a repeat finds its record.</summary>
    public const ulong Never = ulong.MaxValue;

    /// <summary>How often a repeat looks for the response that the first attempt is about to store.</summary>
    private const int LooksMax = 5;

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(50);
    private readonly IdempotencyRecord? _record = IdempotencyRecord.Of(call);
    private readonly List<QueueOperation> _operations = new(1);
    private readonly List<MessageQueue> _targets = new(1);
    private (PartitionedQueue Queue, MessageQueue Partition) _chosen;

    /// <summary>The index of the condition that did not hold.</summary>
    public int Failed { get; private set; }

    public Commit Add(in QueueOperation operation)
    {
        _operations.Add(operation);
        return this;
    }

    public Commit Publish(PartitionedQueue queue, ReadOnlyMemory<byte> payload, in PublishOptions options)
    {
        if (_chosen.Queue != queue)
        {
            // A repeat must reach the placement group with its record.
            _chosen = (queue, queue.Choose(call.Get(Parameter.IdempotencyKey) is { } key ? PublishOptions.Keyed(key) : default));
        }

        _targets.Add(options is { Key: null, Group: null } ? _chosen.Partition : queue.Choose(options));
        return Add(QueueFailures.Publish(_targets[^1].Binding, payload, options));
    }

    public Commit Expect(string key, ulong revision) => Add(QueueOperation.Expect(Encode(key), revision).In(call.Group));

    public Commit Delete(string key) => Add(QueueOperation.Delete(Encode(key)).In(call.Group));

    public Commit Put(string key, ReadOnlyMemory<byte> value, TimeSpan? timeToLive)
    {
        PeerText.Require("the value of a key", value.Length, ExceededLimit.Of(QueueLimits.ValueBytesMax));
        var lifetime = QueueFailures.LongMilliseconds(Values.Limit(timeToLive, "ttl"), "the lifetime of a key");
        return Add(QueueOperation.Put(Encode(key), value, lifetime).In(call.Group));
    }

    /// <summary>Commits operations without conditions.</summary>
    public async Task<Reply> RunAsync(Func<Committed, Reply> respond) => (await TryRunAsync(respond))!;

    /// <summary>Commits. Returns null if a condition does not hold.</summary>
    public async ValueTask<Reply?> TryRunAsync(Func<Committed, Reply> respond)
    {
        if (_operations.Count == 0)
        {
            return respond(new(0, []));
        }

        for (var since = Stopwatch.GetTimestamp(); ; )
        {
            var routed = await call.Commands.RouteAsync(QueueCommand.Transact(_operations), call.Stop);
            var (home, claim) = (routed.Group, _record?.Claim(routed.Group) ?? []);
            PeerText.Require("the number of operations", claim.Length + _operations.Count, ExceededLimit.Of(QueueLimits.OperationsMax));
            if (_record is not null && await ReplayFromBeforeSplitsAsync(routed, home, respond) is { } earlier)
            {
                return earlier;
            }

            QueueReply? reply;
            try
            {
                reply = await call.Commands.TrySendAsync(
                    _record is null ? routed : QueueCommand.Transact([.. claim, .. routed.Operations]),
                    since,
                    call.Stop
                );
            }
            catch (WetwareException failure) when (failure.Reason is FailureReason.Exhausted or FailureReason.Storage)
            {
                // The first attempt may be what has used up the room.
                if (await ReplayAsync(home, respond) is { } first)
                {
                    return first;
                }

                throw;
            }

            switch (reply)
            {
                case { Status: QueueStatus.Ok }:
                    return await RememberAsync(home, respond(Read(routed, home, reply, claim.Length)));
                case { Status: QueueStatus.KeyChanged } when reply.Failed >= claim.Length:
                    Failed = reply.Failed - claim.Length;
                    return null;
                case { Status: QueueStatus.KeyChanged } when await ReplayAsync(home, respond) is { } stored:
                    return stored;
                case { Status: not QueueStatus.KeyChanged }:
                    throw Explain(reply.Status, _operations[Math.Clamp(reply.Failed - claim.Length, 0, _operations.Count - 1)]);
            }
        }
    }

    private static byte[] Encode(string key) => KeyNames.Encode(Values.Key(key));

    private static Committed Read(QueueCommand routed, GroupId home, QueueReply reply, int first)
    {
        var (revision, published) = (0UL, new List<Published>(1));
        for (var i = 0; i < routed.Operations.Count; i++)
        {
            var (operation, result) = (routed.Operations[i], reply.Outcomes[first + i]);
            if (operation.Kind == OperationKind.Enqueue)
            {
                published.Add(
                    result.Outcome switch
                    {
                        _ when operation.Queue.Group != home => new(Acceptance.Forwarded),
                        OperationOutcome.Done => new(Acceptance.Accepted) { Offset = result.Offset },
                        OperationOutcome.Duplicate => new(Acceptance.Duplicate),
                        _ => new(Acceptance.LimitReached),
                    }
                );
            }
            else if (operation.Kind is OperationKind.Put or OperationKind.Delete)
            {
                revision = Math.Max(revision, result.Offset);
            }
        }

        return new(revision, published);
    }

    /// <summary>Whether the response depends on more than the revision, which the record has by itself.</summary>
    private bool HasOutcomes() => _operations.Exists(static one => one.Kind is OperationKind.Enqueue or OperationKind.Delete);

    private async ValueTask<Reply> RememberAsync(GroupId home, Reply reply)
    {
        if (_record is not null && HasOutcomes())
        {
            await _record.StoreAsync(home, reply);
        }

        return reply;
    }

    /// <summary>Keys do not move with a queue. No attempt can succeed in a group that the queue has left, so a read is enough.</summary>
    private async Task<Reply?> ReplayFromBeforeSplitsAsync(QueueCommand routed, GroupId home, Func<Committed, Reply> respond)
    {
        var queue = routed.Operations.FirstOrDefault(static one => one.Kind != OperationKind.Enqueue, routed.Operations[0]).Queue;
        foreach (var group in home == GroupInfo.First || queue.Value == 0 ? [] : await call.Account.FormerGroupsAsync(queue, call.Stop))
        {
            if (await ReplayAsync(group, respond) is { } reply)
            {
                return reply;
            }
        }

        return null;
    }

    /// <summary>The response to an earlier attempt; null if a placement group has no record of one.</summary>
    private async Task<Reply?> ReplayAsync(GroupId group, Func<Committed, Reply> respond)
    {
        var retry = new Retry(s_pause);
        for (var looks = 1; _record is not null && await _record.ReadAsync(group) is { } known; looks++)
        {
            if (known.Reply is not null || !HasOutcomes() || looks == LooksMax)
            {
                var revision = _operations.Exists(static one => one.Kind is OperationKind.Put or OperationKind.Delete) ? known.Revision : 0;
                return known.Reply
                    ?? respond(new(revision, _targets.ConvertAll(static _ => new Published(Acceptance.Committed)))) with
                    {
                        IsReplayed = true,
                    };
            }

            await retry.DelayAsync(call.Stop);
        }

        return null;
    }

    private WetwareException Explain(QueueStatus status, QueueOperation failed) =>
        status switch
        {
            QueueStatus.LeaseLost => new(
                FailureReason.Conflict,
                $"the lease on message {failed.Token.Offset} is lost: it expired or was ended, and another consumer may have the message"
            ),
            QueueStatus.Conflict => Values.Invalid("two operations of the transaction refer to the same message"),
            QueueStatus.QueueUnknown when failed.Kind != OperationKind.Enqueue => new(
                FailureReason.NotFound,
                "the queue of the receipt was deleted"
            ),
            // The machine checks the room after all operations, so its reply names none of them.
            _ => _targets.DistinctBy(static queue => queue.Name).ToArray() switch
            {
                [] => QueueFailures.Explain(status, KeyNames.Decode(failed.Key ?? default)),
                [var only] => QueueFailures.Explain(status, only.Name, only.Options),
                var all => new(
                    QueueFailures.Explain(status, "").Reason,
                    $"one of the queues '{string.Join("', '", all.Select(static queue => queue.Name))}' refuses the messages ({status})"
                ),
            },
        };
}
