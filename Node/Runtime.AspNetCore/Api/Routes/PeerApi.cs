using System.Runtime.CompilerServices;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Wetware.AspNetCore.Api.Contracts;
using Wetware.AspNetCore.Api.Pipeline;
using Wetware.Client;
using Wetware.Protocol.Routing;

namespace Wetware.AspNetCore.Api.Routes;

/// <summary>Queries the routing table of this node.</summary>
internal static class PeerApi
{
    private static readonly Parameter<Query> s_query = new("query", "A query as for 'ww ls'. The default is all peers.", static text =>
        QueryParser.TryParse(text, out var query, out var error)
            ? query
            : throw Values.Invalid($"'query' is invalid at character {error.Position + 1}: {error.Message}")
    );

    public static Operation[] Operations =>
        [
            new("listPeers", HttpMethods.Get, "/v1/peers", "Stream the peers that match a query, as one array.", ListAsync)
            {
                Parameters = [s_query],
                Returns = typeof(PeerRecord[]),
            },
            new(
                "watchPeers",
                HttpMethods.Get,
                "/v1/watch/peers",
                "Watch a query. The events are reset, joined, updated, left and listed.",
                static call => EventStream.SendAsync(call, group: null, WatchAsync(call, CancellationToken.None))
            )
            {
                Parameters = [s_query],
                Returns = typeof(PeerRecord),
                Time = OperationTime.Streaming,
            },
        ];

    private static async Task<Reply> ListAsync(ApiCall call)
    {
        var peers = call.Session.QueryAsync(QueryOf(call), call.Stop).Select(PeerRecord.Of);
        call.Context.Response.ContentType = Reply.JsonType;
        await JsonSerializer.SerializeAsync(call.Context.Response.Body, peers, ApiJson.Options, call.Stop);
        await call.Context.Response.StartAsync(call.Stop);
        return Reply.None;
    }

    private static async IAsyncEnumerable<ServerEvent> WatchAsync(ApiCall call, [EnumeratorCancellation] CancellationToken stop)
    {
        var (query, isListed) = (QueryOf(call), false);
        yield return new("reset", new object());
        await foreach (var changes in call.Session.FollowAsync(query, stop))
        {
            foreach (var change in changes.Items)
            {
                yield return new(change.Kind.ToString().ToLowerInvariant(), PeerRecord.Of(change.Record));
            }

            if (changes.IsCurrent && !isListed)
            {
                isListed = true;
                yield return new("listed", new object());
            }
        }
    }

    private static Query QueryOf(ApiCall call)
    {
        call.Require(ServiceNames.View);
        return call.Get(s_query) ?? Query.All;
    }
}
