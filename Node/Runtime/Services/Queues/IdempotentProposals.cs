using Wetware.Core;
using Wetware.Host.Replication;
using Wetware.Host.Sessions;
using Wetware.Protocol;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Services.Queues;

/// <summary>
/// Maps the idempotency keys of a session to the reserved keys that record their results, and answers repeated commands from those records.
/// Safe for concurrent use.
/// </summary>
/// <param name="queues">The groups.</param>
/// <param name="owner">The number of the account whose records the session uses.</param>
/// <param name="limiter">Limits the reads.</param>
internal sealed class IdempotentProposals(IGroupRouter queues, uint owner, AccountLimiter limiter)
{
    public FormerGroups Former { get; } = new(queues);

    /// <summary>Splits a request into its command and its idempotency key, and converts that key to the name of its record.</summary>
    public (Idempotency Key, byte[]? Command) Unwrap(ReadOnlyMemory<byte> sent)
    {
        var (key, command) = IdempotencyCodec.Unwrap(sent);
        var name = new byte[IdempotencyCodec.NameBytes];
        IdempotencyCodec.WriteName(owner, key.Key.Span, name);
        return (key with { Key = name }, command);
    }

    /// <param name="group">The group of the command.</param>
    /// <param name="sent">The command with its key.</param>
    /// <param name="propose">Checks the inner command, and proposes it with the name of its record.</param>
    /// <param name="stop">Stops waiting.</param>
    public async ValueTask<Outcome> ProposeAsync(
        GroupId group,
        ReadOnlyMemory<byte> sent,
        Func<byte[], Idempotency, ValueTask<Outcome>> propose,
        CancellationToken stop
    )
    {
        var (key, command) = Unwrap(sent);
        if (await FindBeforeSplitsAsync(group, key, stop).ConfigureAwait(false) is { } earlier)
        {
            return earlier;
        }

        if (command is null)
        {
            return await FindAsync(group, key, stop).ConfigureAwait(false) ?? Outcome.Committed(default, IdempotencyCodec.EncodeRepeat([]));
        }

        try
        {
            var outcome = await propose(command, key).ConfigureAwait(false);
            var isRepeat = outcome.Kind == OutcomeKind.Committed && IdempotencyCodec.IsRepeat(outcome.Reply);
            return isRepeat || outcome.IsFull ? await FindAsync(group, key, stop).ConfigureAwait(false) ?? outcome : outcome;
        }
        catch (WetwareException failure) when (failure.Reason == FailureReason.Exhausted)
        {
            // The limit may have been reached by an earlier attempt of this same command. If so, return that attempt's result.
            if (await FindAsync(group, key, stop).ConfigureAwait(false) is { } first)
            {
                return first;
            }

            throw;
        }
    }

    /// <summary>
    /// Looks for the record in the groups that the queue was in before splits moved it, because records do not move with a queue. The queue
    /// has left those groups, so no new attempt can succeed there, and a read is enough.
    /// </summary>
    private async Task<Outcome?> FindBeforeSplitsAsync(GroupId group, Idempotency key, CancellationToken stop)
    {
        try
        {
            foreach (var former in await Former.OfAsync(new QueueId(key.Queue) { Group = group }, stop).ConfigureAwait(false))
            {
                if (await FindAsync(former, key, stop).ConfigureAwait(false) is { } found)
                {
                    return found;
                }
            }

            return null;
        }
        catch (WetwareException failure) when (failure.Reason == FailureReason.Unavailable)
        {
            return Outcome.Dropped(failure.Message);
        }
    }

    /// <summary>
    /// Reads the record of a key in one group, and returns it as the reply to a repeated command. Null if there is no record, or the
    /// command replaces it.
    /// </summary>
    private async Task<Outcome?> FindAsync(GroupId group, Idempotency key, CancellationToken stop)
    {
        try
        {
            using var permit = await limiter.ForItemAsync(stop).ConfigureAwait(false);
            var answer = await queues.AskAsync(QueueQuery.Get(key.Key).In(group), stop).ConfigureAwait(false);
            return answer.Keys is [var record] && record.Revision != key.Replaces
                ? Outcome.Committed(default, IdempotencyCodec.EncodeRepeat(record.Value.Span))
                : null;
        }
        catch (WetwareException failure) when (failure.Reason == FailureReason.Unavailable)
        {
            return Outcome.Dropped(failure.Message);
        }
    }
}
