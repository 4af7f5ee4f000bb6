using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Host.Platform.Net;
using Wetware.Membership.Gossip;

namespace Wetware.Host.Membership;

/// <summary>Logs and counts the joins, leaves, suspicions and deaths that gossip has seen. Runs on the gossip loop.</summary>
internal sealed class MemberNews(GossipEndpoint endpoint, ILogger logger, TimeProvider time)
{
    public static readonly string[] Kinds = ["joined", "left", "suspected", "died"];

    /// <summary>
    /// Each kind of event has its own throttle. A node that enters a large cluster sees thousands of joins, which must not suppress the log
    /// lines about deaths.
    /// </summary>
    private readonly Dictionary<string, LogThrottle> _throttles = Kinds.ToDictionary(
        static kind => kind,
        _ => new LogThrottle(linesAtOnce: 50, secondsEach: 2, time),
        StringComparer.Ordinal
    );
    private readonly HashSet<PeerId> _suspected = [];
    private readonly List<PeerId> _current = [];

    public void Report(MemberChange change)
    {
        var peer = change.Record.Record.Peer;
        if (change.Kind == MemberChangeKind.Joined)
        {
            Tell(LogLevel.Information, peer, "joined", "joined");
        }
        else if (change.Kind == MemberChangeKind.Left)
        {
            Tell(LogLevel.Information, peer, "left", "left");
        }
        else if (change.Kind == MemberChangeKind.Died)
        {
            Tell(LogLevel.Warning, peer, "died", "is declared dead");
        }
    }

    public void ReportSuspects()
    {
        endpoint.Node.ListSuspects(_current);
        foreach (var peer in _current)
        {
            if (_suspected.Add(peer))
            {
                Tell(LogLevel.Information, peer, "suspected", "is suspected: it has not answered a probe");
            }
        }

        _suspected.IntersectWith(_current);
        Invariant.Check(_suspected.Count == _current.Count);
    }

    public static void Count(string kind, int events) =>
        Metrics.Events.Add(events, new KeyValuePair<string, object?>("wetware.membership.event", kind));

    private void Tell(LogLevel level, in PeerId peer, string kind, string text)
    {
        Count(kind, 1);
        if (_throttles[kind].TryTake(out var omitted))
        {
            var name = NodeName.Of(peer);
            var news = omitted > 0 ? $"{text} ({omitted} such lines were omitted)" : text;
            Log.News(logger, level, name, news);
        }
    }
}
