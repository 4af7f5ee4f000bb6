using System.Buffers;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Replication;
using Wetware.Protocol;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Services.Queues;

/// <summary>
/// Sends the cluster's internal commands and queries to Raft groups. The commands carry no client session for deduplication, so they must
/// be idempotent.
/// </summary>
internal static class GroupCalls
{
    /// <exception cref="WetwareException">The command was not committed, or its outcome is unknown.</exception>
    public static Task<QueueReply> ExecuteAsync(this IGroupRouter queues, QueueCommand command, CancellationToken stop) =>
        queues.ExecuteAsync(command.Group, Encode(command), stop);

    /// <exception cref="WetwareException">The command was not committed, or its outcome is unknown.</exception>
    public static async Task<QueueReply> ExecuteAsync(
        this IGroupRouter queues,
        GroupId group,
        ReadOnlyMemory<byte> command,
        CancellationToken stop
    ) =>
        QueueCodec.DecodeReply(
            ReplyOf(group, await queues.SendAsync(new(group, RequestKind.Command, command), stop).ConfigureAwait(false))
        );

    /// <exception cref="WetwareException">The group has not answered.</exception>
    public static async Task<QueueAnswer> AskAsync(this IGroupRouter queues, QueueQuery query, CancellationToken stop)
    {
        var bytes = new ArrayBufferWriter<byte>();
        QueueCodec.Encode(query, bytes);
        var kind = query.IsStale ? RequestKind.StaleQuery : RequestKind.Query;
        var outcome = await queues.SendAsync(new(query.Queue.Group, kind, bytes.WrittenMemory), stop).ConfigureAwait(false);
        return QueueCodec.DecodeAnswer(ReplyOf(query.Queue.Group, outcome));
    }

    /// <summary>All keys with a prefix.</summary>
    public static async Task<List<KeyValue>> ListAsync(
        this IGroupRouter queues,
        GroupId group,
        ReadOnlyMemory<byte> prefix,
        CancellationToken stop
    )
    {
        var all = new List<KeyValue>();
        var isReserved = prefix.Span.StartsWith(QueueLimits.ReservedNames);
        QueueAnswer page;
        do
        {
            page = await queues
                .AskAsync(QueueQuery.List(prefix, all.LastOrDefault().Key, 0, isReserved).In(group), stop)
                .ConfigureAwait(false);
            all.AddRange(page.Keys);
        } while (!page.IsLast && page.Keys.Count > 0);

        return all;
    }

    public static ReadOnlyMemory<byte> Encode(QueueCommand command)
    {
        Invariant.Check(!command.IsAcross);
        var bytes = new ArrayBufferWriter<byte>();
        QueueCodec.Encode(command, session: 0, sequence: 0, bytes);
        return bytes.WrittenMemory;
    }

    /// <exception cref="WetwareException">There is no reply.</exception>
    public static ReadOnlyMemory<byte> ReplyOf(GroupId group, in Outcome outcome) =>
        outcome.Kind switch
        {
            OutcomeKind.Committed => outcome.Reply,
            OutcomeKind.Refused => throw (outcome with { Reason = $"group {group}: {outcome.Reason}" }).ToRefusal(),
            _ => throw new WetwareException(FailureReason.Unavailable, $"group {group}: {outcome.Reason}"),
        };

    /// <summary>Whether a quorum of a group answers in time.</summary>
    public static async Task<bool> AnswersAsync(this IGroupRouter queues, GroupId group, TimeSpan timeout, CancellationToken stop)
    {
        using var limit = stop.WithTimeout(timeout, queues.Time);
        Task asking = queues.AskAsync(QueueQuery.Get(QueueMove.Prefix).In(group), limit.Token);
        await asking.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        stop.ThrowIfCancellationRequested();
        return asking.IsCompletedSuccessfully;
    }
}
