using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Logging;
using Wetware.AspNetCore.Requests;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host;
using Wetware.Host.Platform.Settings;
using Wetware.Host.Sessions;

namespace Wetware.AspNetCore.Dashboard;

/// <summary>What this node knows by itself: its identity and log, and the messages of topics that reach it.</summary>
internal static class NodeRoutes
{
    public static void Map(HttpApi api, RecentLog log)
    {
        api.View("/api/node", (call, _) => Task.FromResult<object>(
                    new
                    {
                        name = NodeName.Of(call.Node.Peer),
                        peer = call.Node.Peer.ToString(),
                        call.Node.Options.Namespace,
                        RuntimeOptions.Version,
                        call.Session.Account.Grants,
                    }
                ))
            .WithMetadata(RouteKind.Status);
        api.View("/api/logs", (call, _) =>
        {
            // The log names the accounts, addresses and data of others, so it is for administrators.
            call.Require(ServiceNames.MemberAdmin, GrantText.Change);
            var text = call.Text("text", "");
            var level = call.Value("level", static name => (LogLevel)SettingText.Read(typeof(LogLevel), name, isSize: false), "trace");
            var lines =
                from line in log.Read()
                where line.Level >= level && line.Text.Contains(text, StringComparison.OrdinalIgnoreCase)
                select new
                {
                    line.Number,
                    line.Time,
                    level = line.Level.ToString().ToLowerInvariant(),
                    line.Text,
                };
            return Task.FromResult<object>(Rows.Of(lines));
        });
        api.Events("/api/topic", ListenAsync);
    }

    private static async IAsyncEnumerable<object> ListenAsync(HttpCall call, [EnumeratorCancellation] CancellationToken stop)
    {
        using var subscription = await call.Session.Topics.SubscribeAsync(call.Text("name"), cancellationToken: stop);
        yield return new { subscribed = true };
        await foreach (var message in subscription.ReadAsync(stop))
        {
            yield return new
            {
                time = DateTimeOffset.UtcNow,
                message = Preview.Of(message.Data),
                message.Lost,
            };
        }
    }
}
