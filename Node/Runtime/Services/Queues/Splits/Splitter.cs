using System.Text;
using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Host.Replication;
using Wetware.Host.Services.Queues.Relay;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Services.Queues.Splits;

/// <summary>
/// Runs one stage of a split, which moves queues from one Raft group to a new one. All its state is replicated, so another node can
/// continue at any time, also while this one still runs. It has no clock.
/// </summary>
/// <param name="plan">The split, from a linearizable read.</param>
/// <param name="queues">The groups.</param>
/// <param name="pause">Waits for about 50 ms.</param>
/// <param name="logger">Logs how the split ends.</param>
/// <param name="stop">Cancels the work.</param>
internal sealed class Splitter(SplitPlan plan, IGroupRouter queues, Func<Task> pause, ILogger logger, CancellationToken stop)
{
    /// <summary>
    /// The maximum number of catch-up passes, each of which copies what was published during the previous one. Then the queues are taken
    /// out of service (closed), however much is left.
    /// </summary>
    private const int PassesMax = 5;

    /// <summary>
    /// The maximum number of pauses to wait for the source group's outboxes (its queues of messages for other groups) to drain. After that,
    /// the split continues, and messages published from the new group can overtake those that remain. The copies for the subscribers of a
    /// moving queue are never overtaken: the split is cancelled, or waits if it has closed the queue already.
    /// </summary>
    private const int PausesMax = 100;

    /// <summary>
    /// The maximum number of queues or keys that are copied concurrently. Concurrency keeps the downtime short if there are many small
    /// queues.
    /// </summary>
    private const int CopiesMax = 16;

    private readonly (int Source, int Target) _epochs = (queues.EpochOf(plan.Source), queues.EpochOf(plan.Target));
    private int _percent = plan.Percent;
    private ulong _stage = plan.Stage.Revision;

    /// <summary>Continues the split that is in progress, until it has ended.</summary>
    /// <exception cref="WetwareException">A group has not answered. Try again.</exception>
    public static async Task RunAsync(IGroupRouter queues, Func<Task> pause, ILogger logger, CancellationToken stop)
    {
        while (await SplitPlan.ReadAsync(queues, stop).ConfigureAwait(false) is { } plan)
        {
            var splitter = new Splitter(plan, queues, pause, logger, stop);
            var stage =
                plan.IsAt(SplitPlan.Copying) ? splitter.DraftOrCancelAsync()
                : plan.IsAt(SplitPlan.Closed) ? splitter.MoveAsync()
                : splitter.EndAsync();
            await stage.ConfigureAwait(false);
        }
    }

    private static void Require(QueueStatus status, TransferStep step)
    {
        if (status != QueueStatus.Ok)
        {
            throw new WetwareException(FailureReason.Conflict, $"step '{step}' of a split has failed: {status}");
        }
    }

    private async Task DraftOrCancelAsync()
    {
        try
        {
            if (
                !await DraftAsync().ConfigureAwait(false)
                || !await EnterAsync(SplitPlan.Closed, default, [QueueOperation.Expect(Outbox.Hold, 0)]).ConfigureAwait(false)
            )
            {
                await pause().ConfigureAwait(false);
            }
        }
        catch (WetwareException failure)
            when (failure is { Reason: FailureReason.Storage or FailureReason.Conflict } or { InnerException: StorageException })
        {
            if (await CommitAsync([QueueOperation.Delete(SplitPlan.Copying)]).ConfigureAwait(false))
            {
                Log.SplitCancelled(logger, plan.Source.Value, failure.Message);
            }
        }
    }

    /// <summary>Copies the messages while their queues are in service.</summary>
    /// <returns>False if the stage has changed meanwhile.</returns>
    private async Task<bool> DraftAsync()
    {
        var copied = new Dictionary<uint, ulong>();
        foreach (var queue in plan.Queues)
        {
            copied[queue] = (await CopyAsync(new(TransferStep.Head, queue)).ConfigureAwait(false)).Copied;
        }

        for (var (pass, isBehind) = (0, true); pass < PassesMax && isBehind; pass++)
        {
            var moving = await ListAsync().ConfigureAwait(false);
            var total = 1 + moving.Sum(static queue => (double)queue.Stats.Bytes);
            var done = 0L;
            isBehind = false;
            foreach (var (number, end) in moving.Select(static queue => (queue.Id.Value, queue.Stats.Accepted)))
            {
                for (var from = copied[number]; from < end; )
                {
                    var part = await CopyAsync(new(TransferStep.Draft, number) { From = from, Copied = from }).ConfigureAwait(false);
                    copied[number] = part.Copied;
                    from = part.Next == 0 ? end : part.Copied;
                    isBehind = isBehind || part.Next > 0;
                    if (!await ReportAsync((int)Math.Min(99, 100 * (done += part.Bytes) / total)).ConfigureAwait(false))
                    {
                        return false;
                    }
                }
            }
        }

        return await AwaitCopiesAsync(await ListAsync().ConfigureAwait(false)).ConfigureAwait(false)
            ? true
            : throw new WetwareException(
                FailureReason.Conflict,
                "copies for a subscriber wait in an outbox, and later ones would overtake them; make room in that subscriber, and split again"
            );
    }

    private async Task<bool> ReportAsync(int percent) =>
        percent <= _percent || await EnterAsync(SplitPlan.Copying, new[] { (byte)(_percent = percent) }, []).ConfigureAwait(false);

    private async Task MoveAsync()
    {
        await TakeAsync(plan.Source, Transfer.Close(plan.Queues)).ConfigureAwait(false);
        var moving = await ListAsync().ConfigureAwait(false);

        // After a recovery, the target may lack some copies. Create them in the order of their numbers, the only order that it accepts.
        foreach (var queue in _epochs.Target > 0 ? moving : [])
        {
            if (await StatusAfterAsync(queue).ConfigureAwait(false) == QueueStatus.QueueUnknown)
            {
                await CopyAsync(new(TransferStep.Head, queue.Id.Value)).ConfigureAwait(false);
            }
        }

        foreach (var deleted in plan.Queues.Except(moving.Select(static queue => queue.Id.Value)))
        {
            await TakeAsync(plan.Target, new(TransferStep.Discard, deleted)).ConfigureAwait(false);
        }

        if (moving is [var first, ..] && await StatusAfterAsync(first).ConfigureAwait(false) != QueueStatus.Ok)
        {
            foreach (var some in moving.Chunk(CopiesMax))
            {
                await Task.WhenAll(some.Select(CompleteAsync)).ConfigureAwait(false);
            }

            await CopyKeysAsync(await queues.ListAsync(plan.Source, Encoding.UTF8.GetBytes(Outbox.Cursors), stop).ConfigureAwait(false))
                .ConfigureAwait(false);
            await AwaitOutboxesAsync(static _ => true).ConfigureAwait(false);
            while (!await AwaitCopiesAsync(moving).ConfigureAwait(false))
            {
                stop.ThrowIfCancellationRequested();
            }

            await TakeAsync(plan.Target, new(TransferStep.Open)).ConfigureAwait(false);
        }

        Array.ForEach(await Task.WhenAll(moving.Select(StatusAfterAsync)).ConfigureAwait(false), static status =>
            Require(status, TransferStep.Open)
        );
        if (await EnterAsync(SplitPlan.Moved, default, plan.Redirect(moving)).ConfigureAwait(false))
        {
            Log.GroupSplit(logger, plan.Source.Value, moving.Count, plan.Target.Value);
        }
    }

    private async Task<QueueStatus> StatusAfterAsync(QueueInfo queue) =>
        (await queues.AskAsync(QueueQuery.Stats(plan.After(queue.Id.Value)), stop).ConfigureAwait(false)).Status;

    /// <summary>Copies the remaining state of a queue that is out of service, so that the copy equals the original.</summary>
    private async Task CompleteAsync(QueueInfo queue)
    {
        var copied = 0UL;
        foreach (var step in new[] { TransferStep.Head, TransferStep.Messages, TransferStep.Fingerprints, TransferStep.Counters })
        {
            var from = 0UL;
            do
            {
                (from, copied, _) = await CopyAsync(new(step, queue.Id.Value) { From = from, Copied = copied }).ConfigureAwait(false);
            } while (from > 0);
        }

        await CopyKeysAsync(await ReadersAsync(queue).ConfigureAwait(false)).ConfigureAwait(false);
    }

    /// <summary>Waits a limited time until the subscribers of some queues have their copies. Returns whether they have.</summary>
    private async Task<bool> AwaitCopiesAsync(List<QueueInfo> sources)
    {
        var inlets = sources.SelectMany(static source => source.Subscribers).Select(static one => one.Inlet).ToHashSet();
        return inlets.Count == 0 || await AwaitOutboxesAsync(outbox => inlets.Contains(outbox.Value)).ConfigureAwait(false);
    }

    /// <summary>
    /// Waits a limited time for the source's outboxes to deliver their current messages. A consumer of a moving queue may have published to
    /// another group through these outboxes. Those messages should arrive before the ones that it later publishes from the new group.
    /// </summary>
    /// <returns>Whether they have delivered them.</returns>
    private async Task<bool> AwaitOutboxesAsync(Predicate<QueueId> isAwaited)
    {
        var before = await OutboxesAsync().ConfigureAwait(false);
        var now = before;
        for (var pauses = 0; now.Any(one => one.Value.Dropped < before.GetValueOrDefault(one.Key).Accepted); pauses++)
        {
            if (pauses == PausesMax)
            {
                return false;
            }

            await pause().ConfigureAwait(false);
            now = await OutboxesAsync().ConfigureAwait(false);
        }

        return true;

        async Task<Dictionary<QueueId, QueueStats>> OutboxesAsync() =>
            (await queues.AskAsync(QueueQuery.Queues.In(plan.Source), stop).ConfigureAwait(false))
                .Queues.Where(queue => isAwaited(queue.Id) && Outbox.Among(plan.Source, [queue]).Any())
                .ToDictionary(static queue => queue.Id, static queue => queue.Stats);
    }

    private async Task EndAsync()
    {
        var isMoved = plan.IsAt(SplitPlan.Moved);
        foreach (var queue in isMoved ? await ListAsync().ConfigureAwait(false) : [])
        {
            foreach (var keys in (await ReadersAsync(queue).ConfigureAwait(false)).Chunk(QueueLimits.OperationsMax / 2))
            {
                await queues
                    .ExecuteAsync(QueueCommand.Transact([.. keys.Select(key => QueueOperation.Delete(key.Key).In(plan.Source))]), stop)
                    .ConfigureAwait(false);
            }
        }

        if (!isMoved && _epochs.Source > 0)
        {
            // Close stray copies in the target: they may have opened just as a recovery of the source cancelled the split.
            var copies = await plan.ListInAsync(plan.Target, queues, stop).ConfigureAwait(false);
            var homes = await queues.ListAsync(GroupInfo.First, QueueLimits.HomeKeys.ToArray(), stop).ConfigureAwait(false);
            var strays = copies
                .Select(copy => plan.After(copy.Id.Value))
                .Except(homes.Select(static home => QueueIdCodec.Decode(home.Value.Span)));
            await TakeAsync(plan.Target, Transfer.Close([.. strays.Select(static stray => stray.Value)])).ConfigureAwait(false);
        }

        foreach (var queue in plan.Queues)
        {
            await TakeAsync(isMoved ? plan.Source : plan.Target, new(TransferStep.Release, queue)).ConfigureAwait(false);
            if (!isMoved)
            {
                await TakeAsync(plan.Target, new(TransferStep.Discard, queue)).ConfigureAwait(false);
            }
        }

        var end = QueueCommand.Transact(
            QueueOperation.Expect(SplitPlan.Key, plan.Revision),
            QueueOperation.Delete(SplitPlan.Key),
            QueueOperation.Delete(SplitPlan.Moved)
        );
        await queues.ExecuteAsync(end, stop).ConfigureAwait(false);
    }

    /// <summary>The queues of the plan that the source still has.</summary>
    private Task<List<QueueInfo>> ListAsync() => plan.ListInAsync(plan.Source, queues, stop);

    private async Task<List<KeyValue>> ReadersAsync(QueueInfo queue) =>
        (await queues.ListAsync(plan.Source, Encoding.UTF8.GetBytes(ReaderKeys.Prefix(queue.Name)), stop).ConfigureAwait(false)).FindAll(
            key => ReaderKeys.Decode(queue.Id, key.Value.Span) is not null
        );

    private async Task CopyKeysAsync(List<KeyValue> keys)
    {
        foreach (var some in keys.Chunk(CopiesMax))
        {
            await Task.WhenAll(some.Select(key => TakeAsync(plan.Target, Transfer.CopyKey(key)))).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Copies one part of a queue. <c>Next</c> is where the following part starts: zero after the last part, or if the queue was deleted.
    /// </summary>
    private async Task<(ulong Next, ulong Copied, int Bytes)> CopyAsync(Transfer part)
    {
        var read = await queues.SendAsync(new(plan.Source, RequestKind.Query, part.Encode(RequestKind.Query)), stop).ConfigureAwait(false);
        var answer = QueueCodec.DecodeAnswer(GroupCalls.ReplyOf(plan.Source, read));
        if (answer.Status == QueueStatus.QueueUnknown)
        {
            return default;
        }

        Require(answer.Status, part.Step);
        part = part with { Fields = answer.Entries[0].Headers, Payloads = answer.Entries[0].Payload };
        return (answer.Next, await TakeAsync(plan.Target, part).ConfigureAwait(false), part.Payloads.Length);
    }

    private async Task<ulong> TakeAsync(GroupId group, Transfer step)
    {
        QueueReply reply;
        do
        {
            stop.ThrowIfCancellationRequested();
            if (_epochs != (queues.EpochOf(plan.Source), queues.EpochOf(plan.Target)))
            {
                // A recovery may have lost earlier steps, or cancelled the split.
                throw new WetwareException(FailureReason.Unavailable, "a group of the split was recovered");
            }

            reply = await queues.ExecuteAsync(group, step.Encode(RequestKind.Command), stop).ConfigureAwait(false);
        } while (reply.Status == QueueStatus.QueueNotEmpty);

        Require(reply.Status, step.Step);
        return reply.Outcomes[0].Offset;
    }

    private Task<bool> EnterAsync(ReadOnlyMemory<byte> stage, ReadOnlyMemory<byte> value, QueueOperation[] more) =>
        CommitAsync([.. more, QueueOperation.Delete(plan.Stage.Key), QueueOperation.Put(stage, value)]);

    /// <summary>
    /// Commits operations on the keys of group 1. Returns false if the stage of the split, or another expected key, has changed.
    /// </summary>
    private async Task<bool> CommitAsync(QueueOperation[] operations)
    {
        Invariant.Check(_stage > 0);
        var reply = await queues
            .ExecuteAsync(QueueCommand.Transact([QueueOperation.Expect(plan.Stage.Key, _stage), .. operations]), stop)
            .ConfigureAwait(false);
        if (reply.Status == QueueStatus.KeyChanged)
        {
            return false;
        }

        Client.QueueFailures.ThrowUnlessOk(reply.Status, "the keys of a split");
        _stage = reply.Outcomes[^1].Revision;
        return true;
    }
}
