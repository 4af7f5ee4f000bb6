using System.Buffers;
using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Client;

/// <summary>Reads and writes single keys with pooled memory. If the cluster is restored meanwhile, the call starts again.</summary>
/// <param name="commands">The commands of the session.</param>
/// <param name="group">The placement group (shard) of the keys.</param>
/// <param name="isStale">Whether one replica answers reads without a quorum.</param>
/// <param name="showsOverdue">Whether reads return a key that only the grace period after a long stop still keeps.</param>
internal readonly struct KeyCalls(QueueCommands commands, GroupId group, bool isStale, bool showsOverdue = false)
{
    /// <summary>
    /// Whether reads skip a key, because it has outlived its time to live during or after a long stop. The cluster's clock stands still
    /// between commands, so this host's clock counts too.
    /// </summary>
    public bool Skips(in KeyValue key) =>
        !showsOverdue
        && (
            key.IsOverdue
            || (key.PostponedSeconds > 0 && key.Deadline <= (commands.Current.Session.Owner?.Time ?? TimeProvider.System).GetUtcNow())
        );

    /// <summary>Sets the value of a key, and returns the revision.</summary>
    /// <param name="key">The key.</param>
    /// <param name="value">The value.</param>
    /// <param name="owner">
    /// The pooled buffer with the value, which this method takes over; null if the caller owns the value's memory.
    /// </param>
    /// <param name="options">The key's time to live, its expected revision, and an idempotency key.</param>
    /// <param name="stop">Stops waiting.</param>
    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    public async ValueTask<ulong> PutAsync(
        string key,
        ReadOnlyMemory<byte> value,
        PooledBuffer? owner,
        PutOptions options,
        CancellationToken stop
    )
    {
        if (options.IdempotencyKey is not null)
        {
            var change = new QueueTransaction(commands, group).WithIdempotencyKey(options.IdempotencyKey);
            if (options.ExpectedRevision is { } condition)
            {
                change.Expect(key, condition);
            }

            return await change.Put(key, value, options.TimeToLive).CommitKeyAsync(stop).ConfigureAwait(false);
        }

        PeerText.Require("the value of a key", value.Length, ExceededLimit.Of(QueueLimits.ValueBytesMax));
        var lifetime = QueueFailures.LongMilliseconds(options.TimeToLive, "the lifetime of a key");
        var name = KeyNames.EncodePooled(key);
        while (true)
        {
            var (pinned, command) = (
                commands.Current,
                PooledCommand.Transact(options.ExpectedRevision is null ? 1 : 2, isStable: owner is not null)
            );
            if (options.ExpectedRevision is { } expected)
            {
                command.Add(QueueOperation.Expect(name.Written, expected).In(group));
            }

            command.Add(QueueOperation.Put(name.Written, value, lifetime).In(group));
            QueueStatus status;
            try
            {
                status = await pinned.SenderOf(command.Group).ExecuteAsync(command, stop).ConfigureAwait(false);
                status = await pinned.FollowAsync(command, status, stop).ConfigureAwait(false);
            }
            catch (IncarnationException) when (pinned.Session.HasEnded)
            {
                // The cluster was restored or recovered, and the command had no effect. Send it again.
                continue;
            }

            var revision = status == QueueStatus.Ok ? command.Outcomes[^1].Revision : 0;
            command.Return();
            name.Return();
            owner?.Return();
            return status == QueueStatus.Ok ? revision
                : status == QueueStatus.KeyChanged ? throw QueueTransaction.Conflict(key, options.ExpectedRevision.GetValueOrDefault())
                : throw QueueFailures.Explain(status, key);
        }
    }

    /// <summary>Returns a key with a copy of its value; null if it does not exist.</summary>
    public ValueTask<KeyEntry?> GetAsync(string key, CancellationToken stop) =>
        GetAsync(
            key,
            key,
            static (key, found) => found is { } one ? KeyClient.Entry(key, one with { Value = one.Value.ToArray() }) : null,
            stop
        );

    /// <summary>Returns a key with a copy of its value, and with <see cref="KeyEntry.Clock"/>; null if it does not exist.</summary>
    public ValueTask<KeyEntry?> GetWithClockAsync(string key, CancellationToken stop) =>
        GetAsync(
            key,
            key,
            static (key, found) => found is { } one ? KeyClient.Entry(key, one with { Value = one.Value.ToArray() }, one.Clock) : null,
            stop
        );

    /// <summary>Copies the value of a key into a buffer, and returns its revision; 0 if it does not exist.</summary>
    public ValueTask<ulong> GetAsync(string key, IBufferWriter<byte> value, CancellationToken stop) =>
        GetAsync(
            key,
            value,
            static (value, found) =>
            {
                var key = found.GetValueOrDefault();
                value.Write(key.Value.Span);
                return key.Revision;
            },
            stop
        );

    private static PooledBuffer EncodeGet(string key)
    {
        var bytes = KeyNames.EncodePooled(key);
        using var message = ScratchBuilder.Begin();
        message.InitRoot<Wire.Query.Builder>().SetGet(bytes.Written.Span);
        bytes.Clear();
        message.WriteTo(bytes);
        return bytes;
    }

    /// <summary>Decodes the key in an answer, without copying its value; null if there is none.</summary>
    private static KeyValue? Decode(ReadOnlyMemory<byte> answer)
    {
        using var message = new ScratchReader(answer);
        var wire = message.GetRoot<Wire.Answer.Reader>();
        QueueFailures.ThrowUnlessOk((QueueStatus)wire.Status, "");
        if (wire.Which != Wire.Answer.Which.Keys || wire.Keys.List.Count == 0)
        {
            return null;
        }

        var key = wire.Keys.List[0];
        return new KeyValue(default, key.Value.Memory, key.Revision, key.Expires, key.IsDeleted)
        {
            IsOverdue = key.IsOverdue,
            PostponedSeconds = key.PostponedSeconds,
            Clock = wire.Clock,
        };
    }

    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    private async ValueTask<TResult> GetAsync<TState, TResult>(
        string key,
        TState state,
        Func<TState, KeyValue?, TResult> take,
        CancellationToken stop
    )
    {
        while (true)
        {
            var (pinned, query, buffer) = (commands.Current, EncodeGet(key), PooledBuffer.Rent());
            ReadOnlyMemory<byte> answer;
            try
            {
                answer = await pinned.Calls.QueryAsync(group, isStale, query.Written, buffer, stop).ConfigureAwait(false);
            }
            catch (WetwareException failure) when (pinned.Session.HasEnded && IncarnationException.HasCaused(failure))
            {
                // The cluster was restored or recovered. Read the key again.
                continue;
            }

            var result = take(state, Decode(answer) is { } found && !Skips(found) ? found : null);
            query.Return();
            buffer.Return();
            return result;
        }
    }
}
