using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// Finds the dead letters of a queue, in the queue itself and in its dead-letter queue. The search covers only the messages that existed at
/// its start, so it does not find a retried message again.
/// </summary>
internal sealed class DeadLetterSearch
{
    private readonly QueueInfo _own;
    private readonly QueueInfo? _other;
    private readonly WetwareException? _denied;

    private DeadLetterSearch(QueueBinding binding, QueueInfo own, QueueInfo? other, WetwareException? denied) =>
        (Binding, _own, _other, _denied) = (binding, own, other, denied);

    public QueueBinding Binding { get; }

    /// <summary>After the last page, the number of messages in the dead-letter queue that have no recorded source queue.</summary>
    public long Unrecorded { get; private set; }

    public static async Task<DeadLetterSearch> BeginAsync(MessageQueue queue, CancellationToken stop)
    {
        var binding = await queue.BindAsync(stop).ConfigureAwait(false);
        var own = await binding.Commands.DescribeAsync(queue.Name, stop).ConfigureAwait(false);
        QueueFailures.ThrowUnlessOk(own.Id.Value == binding.Id.Value ? QueueStatus.Ok : QueueStatus.QueueUnknown, queue.Name);
        try
        {
            var name = own.Options.DeadLetters;
            var other =
                name.Length == 0 || name == own.Name ? null : await binding.Commands.DescribeAsync(name, stop).ConfigureAwait(false);
            return new(binding, own, other, denied: null);
        }
        catch (WetwareException failure) when (failure.Reason is FailureReason.NotFound or FailureReason.Denied)
        {
            // If the dead-letter queue is missing or denied, the session can still use the dead letters that have stayed in their own
            // queue.
            return new(binding, own, other: null, failure.Reason == FailureReason.Denied ? failure : null);
        }
    }

    /// <summary>The dead letters in pages. Those of a page are in one queue, and small enough for one command.</summary>
    public async IAsyncEnumerable<List<FoundLetter>> PagesAsync([EnumeratorCancellation] CancellationToken stop)
    {
        await foreach (var page in ScanAsync(_own, stop).ConfigureAwait(false))
        {
            yield return
            [
                .. from message in page
                let isDead = message.State == MessageState.Dead
                where isDead || _own.Options.AttemptsMax == 0
                select new FoundLetter(message, _own, message.Offset, isDead ? null : message.DeadLetter?.Queue),
            ];
        }

        if (_denied is not null)
        {
            throw _denied;
        }

        if (_other is null or { Stats: { Open: 0, Dead: 0 } })
        {
            yield break;
        }

        var recorded = 0L;
        await foreach (var page in ScanAsync(_other, stop).ConfigureAwait(false))
        {
            recorded += page.Count(static message => message.DeadLetter is not null);
            yield return
            [
                .. from message in page
                let letter = message.DeadLetter
                where letter?.Queue == _own.Name
                select new FoundLetter(
                    message with
                    {
                        Offset = letter.Offset,
                        Attempts = letter.Attempts,
                    },
                    _other,
                    message.Offset,
                    _own.Name
                ),
            ];
        }

        Unrecorded = Math.Max(0, (long)(_other.Stats.Open + _other.Stats.Dead) - recorded);
    }

    private async IAsyncEnumerable<ScannedMessage[]> ScanAsync(QueueInfo queue, [EnumeratorCancellation] CancellationToken stop)
    {
        for (var from = 0UL; from < queue.Stats.Accepted; )
        {
            var query = QueueQuery.Scan(queue.Id, from, QueueLimits.RedriveCountMax, deadOnly: true) with { IncludesLetters = true };
            var answer = await Binding.Commands.QueryAsync(query, stop).ConfigureAwait(false);
            QueueFailures.ThrowUnlessOk(answer.Status, queue.Name);
            yield return [.. answer.Entries.Where(message => message.Offset < queue.Stats.Accepted)];
            from = answer.Next > from ? answer.Next : ulong.MaxValue;
        }
    }
}
