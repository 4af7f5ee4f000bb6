using System.Text;
using Wetware.Protocol.Queues;

namespace Wetware.Crawler;

/// <summary>
/// Records why a crawl waits for a host, in a replicated key that expires with the wait, so that every node can report it to its clients.
/// </summary>
internal static class WaitNote
{
    /// <summary>The part of the key that follows the crawl's key prefix.</summary>
    public const string Folder = "waits/";

    public static QueueOperation[] Put(CrawlPlan plan, LeasedUrl leased, Visit visit, uint milliseconds)
    {
        if (!plan.HandlesOutages || milliseconds < CrawlLimits.WaitNoteMillisecondsMin)
        {
            return [];
        }

        var text = $"{TextCut.At(visit.FinalUrl.Text, Limits.TextCharactersMax)}: {CauseOf(visit)}";
        return
        [
            QueueOperation.Put(Encoding.UTF8.GetBytes($"{plan.Keys}{Folder}{leased.Lane:x}"), Encoding.UTF8.GetBytes(text), milliseconds),
        ];
    }

    public static string CauseOf(Visit visit) => PageReport.ErrorOf(visit) + (CrawlStep.AskedRest(visit) > 0 ? " with Retry-After" : "");

    public static string Describe(KeyValue note, ulong now) =>
        FormattableString.Invariant($"it waits {(note.Expires - now + 999) / 1000} s for {Encoding.UTF8.GetString(note.Value.Span)}");
}
