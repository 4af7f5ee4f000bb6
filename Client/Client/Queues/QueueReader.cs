using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// Reads a queue for a group of readers, which is identified by any name without a slash. The cluster remembers the position of each group.
/// Only one reader of a group can be active: when another one opens, the next commit of the first one fails. Not safe for concurrent use.
/// </summary>
/// <remarks>
/// After a restore of the cluster, the reader's calls fail as conflicts. Open the reader again to continue at the restored position.
/// </remarks>
public sealed class QueueReader
{
    private readonly QueueCommands _commands;
    private readonly QueueBinding _binding;
    private readonly string _key;
    private ulong _revision;

    private QueueReader(QueueCommands commands, QueueBinding binding, string key) => (_commands, _binding, _key) = (commands, binding, key);

    /// <summary>The queue.</summary>
    public MessageQueue Queue => _binding.Queue;

    /// <summary>The offset of the first message that the group has not committed.</summary>
    public ulong Position { get; private set; }

    /// <summary>Reads messages from the position on, and waits for new ones, until the token is cancelled.</summary>
    /// <param name="cancellationToken">Ends the sequence with <see cref="OperationCanceledException"/>.</param>
    /// <exception cref="WetwareException">
    /// The next messages were removed before the group reached them (not found), the queue was deleted, or the cluster was restored (a
    /// conflict).
    /// </exception>
    public IAsyncEnumerable<ScannedMessage> ReadAsync(CancellationToken cancellationToken = default) =>
        Queue.FollowInAsync(
            _binding,
            QueuePosition.At(Position),
            gap => throw Missed(gap, "to go on, pass a callback for such gaps to ReadAsync"),
            cancellationToken
        );

    /// <summary>Reads messages, and tells which ones were removed before the group reached them.</summary>
    /// <inheritdoc cref="MessageQueue.FollowAsync(QueuePosition, Action{SkippedMessages}, CancellationToken)"/>
    public IAsyncEnumerable<ScannedMessage> ReadAsync(Action<SkippedMessages> onSkipped, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(onSkipped);
        return Queue.FollowInAsync(_binding, QueuePosition.At(Position), onSkipped, cancellationToken);
    }

    /// <summary>Remembers that the group has processed all messages up to and including an offset.</summary>
    /// <param name="offset">The offset of the last processed message.</param>
    /// <param name="transaction">
    /// More operations that take effect together with the commit, for example to publish the results; null for none. The reader commits it.
    /// </param>
    /// <param name="cancellationToken">Stops waiting. The commit may have taken effect.</param>
    /// <exception cref="WetwareException">Another reader of the group was opened (a conflict), or no quorum answered.</exception>
    public async ValueTask CommitAsync(ulong offset, QueueTransaction? transaction = null, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfEqual(offset, ulong.MaxValue);
        transaction ??= new QueueTransaction(_commands, Queue.Group);
        transaction.KeysBeside(_binding).Expect(_key, _revision).Put(_key, ReaderKeys.Encode(_binding.Id, offset + 1));
        _revision = await transaction.CommitKeyAsync(cancellationToken).ConfigureAwait(false);
        Position = offset + 1;
    }

    /// <summary>The error for messages that the group will never get.</summary>
    internal WetwareException Missed(SkippedMessages gap, string remedy) =>
        new(
            FailureReason.NotFound,
            $"the messages {gap.First} to {gap.First + gap.Count - 1} of queue '{Queue.Name}' were removed before reader "
                + $"'{_key[ReaderKeys.Prefix(Queue.Name).Length..]}' got them; {remedy}"
        );

    internal static async Task<QueueReader> OpenAsync(
        QueueCommands commands,
        MessageQueue queue,
        string group,
        QueuePosition start,
        CancellationToken cancellationToken
    )
    {
        while (true)
        {
            var binding = await queue.BindAsync(cancellationToken).ConfigureAwait(false);
            var reader = new QueueReader(commands, binding, ReaderKeys.Prefix(queue.Name) + group);
            var entry = await new KeyClient(commands, binding.Id.Group).GetAsync(reader._key, cancellationToken).ConfigureAwait(false);
            reader._revision = entry?.Revision ?? 0;
            reader.Position = ReaderKeys.Decode(binding.Id, entry is null ? [] : entry.Value.Span)
                ?? await queue.FirstOffsetAsync(binding, start, cancellationToken).ConfigureAwait(false);
            try
            {
                // Rewriting the position's key changes its revision, so that the group's previous reader can no longer commit.
                var take = new QueueTransaction(commands, binding.Id.Group).KeysBeside(binding).Expect(reader._key, reader._revision);
                reader._revision = await take.Put(reader._key, ReaderKeys.Encode(binding.Id, reader.Position))
                    .CommitKeyAsync(cancellationToken)
                    .ConfigureAwait(false);
                return reader;
            }
            catch (WetwareException refused) when (refused.Reason == FailureReason.Invalid)
            {
                // The refusal names the key, and not the queue.
                var info = await binding.Commands.DescribeAsync(queue.Name, cancellationToken).ConfigureAwait(false);
                QueueFailures.ThrowUnlessOk(info.Subscribers.Length > 0 ? QueueStatus.QueueHasSubscribers : QueueStatus.Ok, queue.Name);
                throw;
            }
            catch (WetwareException changed) when (changed is { Reason: FailureReason.Conflict } and not IncarnationException)
            {
                // Another reader was opened or has committed in the meantime.
            }
        }
    }
}
