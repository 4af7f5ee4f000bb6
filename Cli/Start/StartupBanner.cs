using System.Text.Json;
using Wetware.Cli.Http;
using Wetware.Core;
using Wetware.Host;

namespace Wetware.Cli.Start;

/// <summary>What <c>ww start</c> prints once the node runs: its identity and its addresses.</summary>
internal static class StartupBanner
{
    /// <summary>
    /// Prints the node's identity, and then "ready" once it can serve requests. With JSON, "ready" is left out, because a program that
    /// reads the JSON can ask the node for its status instead.
    /// </summary>
    public static async Task PrintAsync(WetwareNode node, HttpServer? http, bool json, CancellationToken cancellationToken)
    {
        Print(node, http, json);
        await node.WhenReadyAsync(cancellationToken).ConfigureAwait(false);
        if (!json)
        {
            Console.WriteLine("ready");
        }
    }

    private static void Print(WetwareNode node, HttpServer? http, bool json)
    {
        var addresses = node.Addresses.Select(address => address.ToString()).ToArray();
        if (json)
        {
            Console.WriteLine(
                JsonSerializer.Serialize(
                    new
                    {
                        name = NodeName.Of(node.Peer),
                        nodeName = NodeName.Of(node.Peer),
                        peer = node.Peer.ToString(),
                        server = node.Server.ToString(),
                        addresses,
                        http = http?.Url,
                    }
                )
            );
            return;
        }

        Console.WriteLine($"name      {NodeName.Of(node.Peer)}");
        Console.WriteLine($"peer      {node.Peer}");
        foreach (var address in addresses)
        {
            Console.WriteLine($"listening {address}");
        }

        if (http is null)
        {
            return;
        }

        // Only a terminal gets a token. Other output ends in a log, which other users may read.
        var hasToken = http.NeedsToken && !Console.IsOutputRedirected;
        Console.WriteLine($"dashboard {(hasToken ? http.LinkWithToken(node) : http.Url)}");
        if (http.NeedsToken && !hasToken)
        {
            Console.WriteLine("login     paste the output of 'ww auth token'");
        }
    }
}
