using System.Globalization;
using System.Text;
using Wetware.Client;
using Wetware.Host.Control.Backup;
using Wetware.Host.Replication;
using Wetware.Host.Services.Crawling;
using Wetware.Host.Services.Queues.Splits;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Backup;

/// <summary>
/// Skips ranges of ids and revisions (<see cref="NumberGaps"/>) in the states from which a restored or recovered cluster continues, so that
/// numbers of the lost history are not given out again. The changed states need no newer data format.
/// </summary>
internal static class OfflineGaps
{
    /// <summary>
    /// Advances a group's next queue number and revision by a large gap. Existing queues and keys keep their numbers and revisions.
    /// </summary>
    public static void LeaveIn(OfflineGroup group, DateTimeOffset now)
    {
        var machine = group.Queues.Current;
        var skip = new Transfer(TransferStep.Discard, NumberGaps.AfterQueue(machine.LastQueue.Value));
        QueueFailures.ThrowUnlessOk(QueueCodec.DecodeReply(group.Apply(skip.Encode(RequestKind.Command))).Status, "the numbers of queues");
        machine.SkipRevisions(NumberGaps.AfterRevision(machine.Revision, now));
        machine.MarkRecovery();
    }

    /// <summary>Skips crawl ids, and sets the key that marks the cluster as restored.</summary>
    public static void LeaveInFirst(OfflineGroup first)
    {
        List<QueueOperation> changes = [QueueOperation.Put(NumberGaps.Mark.ToArray(), default)];
        // Leave the last crawl id unset while crawls of the older layout exist: they are migrated only if it is unset.
        if (first.Queues.Current.Find(OldCrawls.Queue) == QueueId.None)
        {
            var key = Encoding.UTF8.GetBytes(CrawlNames.Last);
            var last = first.List(key) is [var known, ..] ? ulong.Parse(known.Value.Span, CultureInfo.InvariantCulture) : 0;
            changes.Add(
                QueueOperation.Put(key, Encoding.UTF8.GetBytes(NumberGaps.AfterCrawl(last).ToString(CultureInfo.InvariantCulture)))
            );
        }

        QueueFailures.ThrowUnlessOk(first.Execute(QueueCommand.Transact(changes)), "the numbers of crawls");
    }
}
