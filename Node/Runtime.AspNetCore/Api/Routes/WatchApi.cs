using System.Globalization;
using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Http;
using Wetware.AspNetCore.Api.Contracts;
using Wetware.AspNetCore.Api.Pipeline;
using Wetware.Client;
using Wetware.Core.Text;
using Wetware.Host.Sessions;

namespace Wetware.AspNetCore.Api.Routes;

/// <summary>Streams the changes of keys.</summary>
internal static class WatchApi
{
    private static readonly Parameter<ulong> s_from = new(
        "from",
        "The first revision. By default, the existing keys come first.",
        NumberText.Whole<ulong>
    );
    private static readonly Parameter<Position?> s_last = new(
        "Last-Event-ID",
        "The id of the last event, to continue after it.",
        Position.Parse
    )
    {
        IsHeader = true,
    };

    public static Operation[] Operations =>
        [
            new(
                "watchKeys",
                HttpMethods.Get,
                "/v1/watch/keys",
                "List and watch keys. The events are reset, put, delete and listed.",
                static call => EventStream.SendAsync(call, () => call.Group, WatchAsync(call, CancellationToken.None))
            )
            {
                Parameters = [KeyApi.Prefix, s_from, s_last, Parameter.PlacementGroup],
                Returns = typeof(KeyItem),
                Time = OperationTime.Streaming,
            },
        ];

    private static async IAsyncEnumerable<ServerEvent> WatchAsync(ApiCall call, [EnumeratorCancellation] CancellationToken stop)
    {
        var (prefix, incarnation) = (call.Get(KeyApi.Prefix) ?? "", call.Account.Incarnation);
        // Check the right first. The first event needs no answer from the cluster, so it would otherwise be sent before a refusal.
        call.Account.Rights.Require(ServiceNames.Queues, GrantText.Read, prefix + "*");
        var start = call.Get(s_last) ?? new(incarnation, call.Get(s_from), 0);
        start = start.Incarnation == incarnation ? start : default;
        var at = new Position(incarnation, start.Revision, 0);
        var keys = call.Session.Keys.In(call.Group).FailingInOutages.Observing(page => EventStream.Hold(call, page));
        await foreach (var change in keys.ListAndWatchAsync(prefix, start.Revision, stop))
        {
            (start, at) = change.Kind switch
            {
                KeyChangeKind.Reset => (default, new Position(incarnation, 0, 0)),
                KeyChangeKind.Listed => (start, new Position(incarnation, change.Revision + 1, 0)),
                _ when at.Revision == 0 => (start, at),
                _ => (start, new Position(incarnation, change.Revision, change.Revision == at.Revision ? at.Seen + 1 : 1)),
            };
            if (at.Revision == 0 || at.Revision != start.Revision || at.Seen > start.Seen)
            {
                var item = new KeyItem(change.Key, change.Revision);
                yield return change.Kind switch
                {
                    KeyChangeKind.Put => new("put", item with { Bytes = change.Value }, at.Format()) { ContentBytes = change.Value.Length },
                    KeyChangeKind.Deleted => new("delete", item, at.Format()),
                    KeyChangeKind.Reset => new("reset", item, at.Format()),
                    _ => new("listed", item, at.Format()),
                };
            }
        }
    }

    /// <summary>The id of an event.</summary>
    /// <param name="Incarnation">
    /// The cluster's id, which a restore changes. If a client resumes with a different one, its watch starts again with the listing.
    /// </param>
    /// <param name="Revision">
    /// The revision from which to continue; 0 during the initial listing, which is repeated after a reconnect.
    /// </param>
    /// <param name="Seen">How many changes of that revision the client has received. A connection can break within a transaction.</param>
    private readonly record struct Position(ulong Incarnation, ulong Revision, uint Seen)
    {
        public static Position? Parse(string text) =>
            text.Length == 0 ? null
            : text.Split('-') is [var first, var second, var third]
            && ulong.TryParse(first, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var incarnation)
            && ulong.TryParse(second, CultureInfo.InvariantCulture, out var revision)
            && uint.TryParse(third, CultureInfo.InvariantCulture, out var seen)
                ? new Position(incarnation, revision, seen)
            : throw new ValueException("the id of an event", text);

        public string Format() => $"{Incarnation:x16}-{Revision}-{Seen}";
    }
}
