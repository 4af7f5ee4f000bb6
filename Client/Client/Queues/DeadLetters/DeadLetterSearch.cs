using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// Finds the dead letters of a queue, in the queue itself and in the queues to which they have moved. The search covers only the messages
/// that existed at its start, so it does not find a retried message again.
/// </summary>
internal sealed class DeadLetterSearch
{
    private readonly QueueInfo _own;
    private readonly List<QueueInfo> _holders;
    private readonly WetwareException? _denied;

    private DeadLetterSearch(QueueBinding binding, QueueInfo own, List<QueueInfo> holders, WetwareException? denied) =>
        (Binding, _own, _holders, _denied) = (binding, own, holders, denied);

    public QueueBinding Binding { get; }

    public static async Task<DeadLetterSearch> BeginAsync(MessageQueue queue, CancellationToken stop)
    {
        var binding = await queue.BindAsync(stop).ConfigureAwait(false);
        var own = await binding.Commands.DescribeAsync(queue.Name, stop).ConfigureAwait(false);
        QueueFailures.ThrowUnlessOk(own.Id.Value == binding.Id.Value ? QueueStatus.Ok : QueueStatus.QueueUnknown, queue.Name);
        List<string> names = [];
        if (own.MovedDead > 0)
        {
            // These include a former dead-letter queue, and one that a message bus has chosen.
            var index = await binding
                .Commands.QueryAsync(QueueQuery.ScanOf(ScanIndex.Dead, own.Id, from: 0, count: 0), stop)
                .ConfigureAwait(false);
            names.AddRange(index.Holders.Select(static holder => holder.Name));
        }

        List<QueueInfo> holders = [];
        WetwareException? denied = null;
        foreach (var name in names.Append(own.Options.DeadLetters).Except(["", own.Name], StringComparer.Ordinal))
        {
            try
            {
                holders.Add(await binding.Commands.DescribeAsync(name, stop).ConfigureAwait(false));
            }
            catch (WetwareException failure) when (failure.Reason is FailureReason.NotFound or FailureReason.Denied)
            {
                // The session can still use the other dead letters.
                denied = failure.Reason == FailureReason.Denied ? failure : denied;
            }
        }

        return new(binding, own, holders, denied);
    }

    /// <summary>The dead letters in pages. Those of a page are in one queue, and small enough for one command.</summary>
    public async IAsyncEnumerable<List<FoundLetter>> PagesAsync([EnumeratorCancellation] CancellationToken stop)
    {
        foreach (var holder in _holders.Where(static one => one.Stats.Open + one.Stats.Dead > 0).Prepend(_own))
        {
            await foreach (var page in ScanAsync(holder, stop).ConfigureAwait(false))
            {
                yield return FoundLetter.Among(page, holder, _own.Name);
            }
        }

        if (_denied is not null)
        {
            throw _denied;
        }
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
