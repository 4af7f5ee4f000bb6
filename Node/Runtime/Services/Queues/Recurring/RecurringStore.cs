using System.Buffers.Binary;
using System.Text;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Replication;
using Wetware.Host.Sessions;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Services.Queues.Recurring;

/// <summary>
/// Stores the recurring publishes in the first group (Raft group 1). Each has a reserved key with its definition and its cursor: the time
/// up to which its occurrences are handled. Safe for concurrent use.
/// </summary>
/// <param name="keys">The keys of the <see cref="Service"/>.</param>
/// <param name="queues">The groups.</param>
/// <param name="loop">The Raft loop.</param>
/// <param name="first">The first group.</param>
internal sealed class RecurringStore(ReservedKeys keys, IGroupRouter queues, RaftLoop loop, RaftGroup first)
{
    public const string Service = "recurring";

    /// <summary>The prefix of the keys, which is followed by the name of the recurring publish.</summary>
    public const string Prefix = GrantText.Reserved + Service + "/named/";

    /// <summary>
    /// The key that holds the number of recurring publishes. Each change by a client writes it; publishing an occurrence does not.
    /// </summary>
    public const string Count = "count";

    /// <summary>
    /// Completes when the last change through this node has ended. Changes run one at a time, because concurrent changes would conflict on
    /// the count key.
    /// </summary>
    private Task _last = Task.CompletedTask;

    /// <summary>
    /// The date of the cluster. Unlike the system's clock, it is corrected only when the clocks of a majority disagree with it, so one host
    /// with a wrong clock cannot move it.
    /// </summary>
    public Task<DateTimeOffset> ReadDateAsync() => loop.CallAsync(first.Id, () =>
        {
            var time = first.ReadClock(loop.Now);
            return DateTimeOffset.FromUnixTimeMilliseconds((long)(first.Clocks?.State.DateOf(time) ?? time));
        });

    /// <summary>Returns a recurring publish with the revision of its key; null and 0 if there is none.</summary>
    public async Task<(RecurringStatus? Status, ulong Revision)> GetAsync(string name, CancellationToken stop) =>
        await AskAsync(QueueQuery.Get(KeyOf(name)), stop).ConfigureAwait(false) is [var key]
            ? (RecurringCodec.Decode(key.Value), key.Revision)
            : default;

    /// <summary>Returns the next page of recurring publishes, in name order after <c>after</c>; empty at the end.</summary>
    public async Task<List<RecurringStatus>> ListAsync(string after, CancellationToken stop)
    {
        var page = await AskAsync(QueueQuery.List(KeyOf(""), after.Length > 0 ? KeyOf(after) : [], 0, isReserved: true), stop)
            .ConfigureAwait(false);
        return [.. page.Select(static key => RecurringCodec.Decode(key.Value))];
    }

    /// <summary>Stores or removes a recurring publish. Returns false if it must be read again, because a key has changed.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="revision">The revision that was read; 0 if it is new.</param>
    /// <param name="status">What it becomes; null to remove it.</param>
    /// <param name="stop">Stops waiting.</param>
    /// <exception cref="WetwareException">There are too many, the cluster's level is too low, or no quorum answered.</exception>
    public async Task<bool> TryStoreAsync(string name, ulong revision, RecurringStatus? status, CancellationToken stop)
    {
        var turn = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        try
        {
            await Interlocked.Exchange(ref _last, turn.Task).WaitAsync(stop).ConfigureAwait(false);
            return await TryCommitAsync(name, revision, status, stop).ConfigureAwait(false);
        }
        finally
        {
            turn.SetResult();
        }
    }

    private async Task<bool> TryCommitAsync(string name, ulong revision, RecurringStatus? status, CancellationToken stop)
    {
        var counted = await keys.GetAsync(Count).ConfigureAwait(false);

        var count = counted is null ? 0 : BinaryPrimitives.ReadInt32LittleEndian(counted.Value.Span);
        count += (status is null ? 0 : 1) - (revision == 0 ? 0 : 1);
        if (count > RecurringLimits.RecurringPublishesMax)
        {
            throw new WetwareException(FailureReason.Exhausted, $"the cluster has {count - 1} recurring publishes, which is the maximum")
            {
                Limit = ExceededLimit.Of(RecurringLimits.RecurringPublishesMax),
            };
        }

        var value = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(value, count);
        QueueOperation[] operations =
        [
            QueueOperation.Expect(KeyOf(name), revision),
            QueueOperation.Expect(keys.Key(Count), counted?.Revision ?? 0),
            status is null ? QueueOperation.Delete(KeyOf(name)) : QueueOperation.Put(KeyOf(name), RecurringCodec.Encode(status)),
            QueueOperation.Put(keys.Key(Count), value),
        ];
        return await keys.CommitAsync(operations, stop).ConfigureAwait(false);
    }

    private static byte[] KeyOf(string name) => Encoding.UTF8.GetBytes(Prefix + name);

    private async Task<IReadOnlyList<KeyValue>> AskAsync(QueueQuery query, CancellationToken stop)
    {
        var answer = await queues.AskAsync(query, stop).ConfigureAwait(false);
        QueueFailures.ThrowUnlessOk(answer.Status, Service);
        return answer.Keys;
    }
}
