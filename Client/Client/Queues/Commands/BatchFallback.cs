using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// Sends the commands of a batch that cannot go as a <see cref="BatchCommand"/>: merged below cluster level 9, or each alone. Each
/// method answers or fails all its commands, and does not throw. Safe for concurrent use.
/// </summary>
internal sealed class BatchFallback(QueueProposer proposer)
{
    private int _inSteps;

    /// <summary>
    /// Only commands of one kind are merged. A queue that has shared a transaction with a key is left behind when its group is split.
    /// </summary>
    private enum Kind : byte
    {
        Messages,
        Put,

        /// <summary>
        /// A compare-and-swap of an existing key. A conditional creation is not one: the waiters of a lock are ordered by the revisions that
        /// created their keys, and a transaction has only one.
        /// </summary>
        Update,
        Other,
    }

    /// <summary>Whether a batch is being sent in several steps, which a later batch would overtake.</summary>
    public bool HasUnsent => Volatile.Read(ref _inSteps) > 0;

    public static bool CanMerge(PooledCommand command) => KindOf(command) != Kind.Other;

    /// <summary>
    /// Handles the failure of a whole batch. A node keeps an entry out of the log if one of its commands lacks a right, a queue or room.
    /// Then each command is sent alone, so that only that one fails.
    /// </summary>
    public Task RecoverAsync(List<PooledCommand> batch, Exception failure)
    {
        if (
            failure is WetwareException
            {
                Reason: FailureReason.Denied
                    or FailureReason.NotFound
                    or FailureReason.TooLarge
                    or FailureReason.Exhausted
                    or FailureReason.Invalid,
            }
        )
        {
            return SendEachAsync(batch);
        }

        // A full disk refuses the publish, but not the acks and the lease that it has taken along.
        var spared = failure is WetwareException { Reason: FailureReason.Storage } ? batch.FindAll(static command => command.Rides) : [];
        foreach (var command in batch.Except(spared))
        {
            command.Fail(failure);
        }

        return SendEachAsync(spared);
    }

    /// <summary>Sends the commands in as few transactions as every cluster level allows.</summary>
    public ValueTask SendMergedAsync(List<PooledCommand> batch) =>
        CountMergeable(CollectionsMarshal.AsSpan(batch)) == batch.Count ? SendTogetherAsync(batch) : new(SendByKindAsync(batch));

    private static Kind KindOf(PooledCommand command) =>
        command.Operations switch
        {
            _ when command.Key is not null || command.Given is not null => Kind.Other,
            [{ Kind: OperationKind.Put }] => Kind.Put,
            [{ Kind: OperationKind.Expect, Revision: > 0 }, { Kind: OperationKind.Put, Key: { } put, Queue.Value: 0 }]
                when put.Span.SequenceEqual(KeyOf(command)) => Kind.Update,
            _ => IsOnMessages(command) ? Kind.Messages : Kind.Other,
        };

    private static bool IsOnMessages(PooledCommand command)
    {
        foreach (ref readonly var operation in command.Operations)
        {
            if (
                operation.Kind
                is not (OperationKind.Enqueue or OperationKind.Ack or OperationKind.Nack or OperationKind.Extend or OperationKind.Pace)
            )
            {
                return false;
            }
        }

        return true;
    }

    private static ReadOnlySpan<byte> KeyOf(PooledCommand command) => command.Operations[0].Key.GetValueOrDefault().Span;

    /// <summary>The number of leading commands that one transaction can stand for: those of one kind, up to a repeated key.</summary>
    /// <remarks>
    /// All conditions of a transaction are checked against the state before it. If A and B both expect revision 5 of a key, both would
    /// succeed in one transaction, although only one may. And two values of one key need two revisions.
    /// </remarks>
    private static int CountMergeable(ReadOnlySpan<PooledCommand> commands)
    {
        var kind = KindOf(commands[0]);
        Span<uint> hashes = stackalloc uint[commands.Length];
        var count = 0;
        for (; kind != Kind.Other && count < commands.Length && KindOf(commands[count]) == kind; count++)
        {
            hashes[count] = kind == Kind.Messages ? 0 : Crc32C.Of(KeyOf(commands[count]));
            if (kind != Kind.Messages && hashes[..count].Contains(hashes[count]))
            {
                break;
            }
        }

        return Math.Max(1, count);
    }

    private Task SendEachAsync(List<PooledCommand> batch) =>
        Task.WhenAll(batch.ConvertAll(command => proposer.AnswerAsync(command).AsTask()));

    private Task SendByKindAsync(List<PooledCommand> batch) =>
        Task.WhenAll(batch.GroupBy(KindOf).Select(kind => SendOfKindAsync(kind.Key, [.. kind])));

    private Task SendOfKindAsync(Kind kind, List<PooledCommand> commands)
    {
        if (CountMergeable(CollectionsMarshal.AsSpan(commands)) == commands.Count)
        {
            return SendTogetherAsync(commands).AsTask();
        }

        return kind == Kind.Put ? SendInStepsAsync(commands) : SendEachAsync(commands);
    }

    private async Task SendInStepsAsync(List<PooledCommand> puts)
    {
        Interlocked.Increment(ref _inSteps);
        for (var start = 0; start < puts.Count; )
        {
            var count = CountMergeable(CollectionsMarshal.AsSpan(puts)[start..]);
            await SendTogetherAsync(puts.GetRange(start, count)).ConfigureAwait(false);
            start += count;
        }

        Interlocked.Decrement(ref _inSteps);
    }

    /// <summary>Sends commands as one transaction. If that is refused, it had no effect, and each command is sent alone.</summary>
    [AsyncMethodBuilder(typeof(PooledTaskBuilder))]
    private async ValueTask SendTogetherAsync(List<PooledCommand> batch)
    {
        if (batch.Count == 1)
        {
            await proposer.AnswerAsync(batch[0]).ConfigureAwait(false);
            return;
        }

        var merged = PooledCommand.Transact(TransactionBatcher.OperationsMax);
        foreach (var command in batch)
        {
            merged.Add(command.Operations);
        }

        try
        {
            await proposer.SendAsync(merged, CancellationToken.None).ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            await RecoverAsync(batch, failure).ConfigureAwait(false);
            return;
        }

        if (merged.Status != QueueStatus.Ok)
        {
            merged.Return();
            await SendEachAsync(batch).ConfigureAwait(false);
            return;
        }

        var outcomes = merged.Outcomes;
        foreach (var command in batch)
        {
            command.Succeed(outcomes[..command.Operations.Length], merged.Clock);
            command.Answer(QueueStatus.Ok);
            outcomes = outcomes[command.Operations.Length..];
        }

        merged.Return();
    }
}
