using System.Globalization;
using System.Text;
using Wetware.Capnp;
using Wetware.Protocol;
using Wetware.Protocol.Crawls;

namespace Wetware.Host.Migration.Format2;

/// <summary>A crawl of format 2, which kept everything in queues.</summary>
/// <param name="Id">The offset of its request in the queue "crawls", plus one.</param>
/// <param name="Request">The request, with its program while the crawl runs.</param>
/// <param name="Urls">The queue of waiting URLs; null if no node had begun the crawl.</param>
/// <param name="Results">The results; null if no node had begun the crawl.</param>
/// <param name="IsCancelled">Whether it was cancelled.</param>
internal sealed record OldCrawl(ulong Id, CrawlRequest Request, OldQueue? Urls, OldQueue? Results, bool IsCancelled)
{
    private const string Requests = "crawls";
    private const string Cancelled = "crawls/cancelled";
    private const string Programs = "crawls/roms";

    /// <summary>Finds the crawls in a state.</summary>
    /// <param name="state">The state.</param>
    /// <param name="others">The queues that belong to no crawl.</param>
    public static List<OldCrawl> FindAll(OldState state, out List<OldQueue> others)
    {
        var requests = state.Find(Requests);
        var cancelled = state.Find(Cancelled);
        var programs = state.Find(Programs);
        var ended = (cancelled?.Messages.Values.Select(static one => Encoding.UTF8.GetString(one.Payload)) ?? []).ToHashSet(
            StringComparer.Ordinal
        );
        List<OldCrawl> crawls =
        [
            .. from message in requests?.Messages.Values ?? Enumerable.Empty<OldMessage>()
            let request = ReadRequest(message.Payload, programs)
            let id = (message.Offset + 1).ToString(CultureInfo.InvariantCulture)
            where request is { Seeds.Count: > 0 }
            select new OldCrawl(
                message.Offset + 1,
                request,
                state.Find($"crawl/{id}/urls"),
                state.Find($"crawl/{id}/results"),
                ended.Contains(id)
            ),
        ];

        // Clients could also have queues with these names. The three queues count as the crawler's only if every message in "crawls" is a
        // valid request for a crawl.
        OldQueue?[] shared = crawls.Count > 0 && crawls.Count == requests!.Messages.Count ? [requests, cancelled, programs] : [];
        others =
        [
            .. state.Queues.Except(
                crawls.SelectMany(static crawl => new[] { crawl.Urls, crawl.Results }).Concat(shared).OfType<OldQueue>()
            ),
        ];
        return crawls;
    }

    /// <summary>Reads the struct <c>CrawlSpec</c> of that format's <c>service.capnp</c>; null for other bytes.</summary>
    private static CrawlRequest? ReadRequest(byte[] bytes, OldQueue? programs)
    {
        using var message = new MessageReader();
        try
        {
            message.Open(bytes);
            var wire = message.Root.GetStruct();
            var rom = new List<byte>();
            foreach (var piece in wire.GetPointer(3).Get<ScalarListReader<ulong>>())
            {
                rom.AddRange(programs?.Messages.GetValueOrDefault(piece)?.Payload ?? []);
            }

            return new(TextList.Read(wire.GetPointer(0).Get<PointerListReader<Capnp.TextReader>>()))
            {
                Hosts = TextList.Read(wire.GetPointer(1).Get<PointerListReader<Capnp.TextReader>>()),
                DepthMax = wire.GetUInt32(0),
                WorkersPerNode = wire.GetUInt32(1),
                PagesMax = wire.GetUInt64(1),
                IgnoreRobots = wire.GetBool(128),
                Delay = TimeSpan.FromMilliseconds(wire.GetUInt32(5)),
                Rom = rom.ToArray(),
            };
        }
        catch (DecodeException)
        {
            return null;
        }
    }
}
