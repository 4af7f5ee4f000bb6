using System.Collections.Concurrent;

namespace Wetware.Client;

/// <summary>
/// Remembers in which incarnation of the cluster a client learned each crawl's number and result offsets. A restore or recovery starts a
/// new incarnation, in which the same number or offset may refer to another crawl or result. Safe for concurrent use.
/// </summary>
internal sealed class KnownCrawls
{
    /// <summary>The maximum number of entries. Beyond it, all are forgotten, and count as new at their next use.</summary>
    private const int EntriesMax = 1 << 16;

    private readonly ConcurrentDictionary<(ulong Crawl, Part Part), Incarnation> _known = new();

    private enum Part
    {
        Number,
        Results,
        Archive,
    }

    /// <summary>Records that a node of this incarnation has reported the crawl.</summary>
    public void Learn(ulong crawl, Incarnation incarnation) => Set((crawl, Part.Number), incarnation);

    /// <exception cref="IncarnationException">The client knows the number from another incarnation.</exception>
    public void Require(ulong crawl, Incarnation incarnation)
    {
        if (FindOther((crawl, Part.Number), incarnation) is { } other)
        {
            throw new IncarnationException(other.Id, incarnation.Id, $"list the crawls to see whether crawl {crawl} is still there");
        }
    }

    /// <exception cref="IncarnationException">The client knows the number or the offset from another incarnation.</exception>
    public void RequireOffset(ulong crawl, bool isArchive, ulong from, Incarnation incarnation)
    {
        Require(crawl, incarnation);
        var key = (crawl, isArchive ? Part.Archive : Part.Results);
        if (from == 0)
        {
            Set(key, incarnation);
        }
        else if (FindOther(key, incarnation) is { } other)
        {
            throw new IncarnationException(other.Id, incarnation.Id, $"read the results of crawl {crawl} again from offset 0");
        }
    }

    private Incarnation? FindOther((ulong, Part) key, Incarnation incarnation)
    {
        if (_known.TryGetValue(key, out var known))
        {
            return known == incarnation ? null : known;
        }

        Set(key, incarnation);
        return null;
    }

    private void Set((ulong, Part) key, Incarnation incarnation)
    {
        if (_known.TryAdd(key, incarnation) && _known.Count > EntriesMax)
        {
            _known.Clear();
        }

        _known[key] = incarnation;
    }
}
