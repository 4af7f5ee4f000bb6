using System.CommandLine;
using System.Text.Json;
using Wetware.Cli.Connections;
using Wetware.Client;
using Wetware.Core;

namespace Wetware.Cli.Discovery;

/// <summary><c>ww find</c>: prints the locations that providers have published for a service, as with <c>ww provide</c>.</summary>
internal static class FindCommand
{
    public static Command Create()
    {
        var service = ProvideCommand.Service();
        var count = new Option<ulong>("--count", "-n")
        {
            Description = "Stop after this many providers. [default: all]",
            HelpName = "providers",
        };
        var json = SharedOptions.Json();
        var command = new Command(
            "find",
            "Print the locations of a service, one per line, from all nodes of the cluster. The exit code is 4 if there are none."
        )
        {
            service,
            count,
            json,
        };
        var connect = ConnectOptions.AddTo(command);
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                // With --watch, collect the lines so that they can be sorted. Nodes answer in any order, and a different order must not
                // look like a change.
                var watched = new List<string>();
                Action<string> print = RepeatedList.IsAsked(parsed) ? watched.Add : Console.WriteLine;
                var code = await RunAsync(
                    connect.Read(parsed),
                    parsed.GetValue(service)!,
                    parsed.GetValue(count),
                    provider => print(parsed.GetValue(json) ? Json(provider) : Line(provider)),
                    cancellationToken
                );
                watched.Sort(StringComparer.Ordinal);
                watched.ForEach(Console.WriteLine);
                return code;
            }
        );
        return command;
    }

    private static async Task<int> RunAsync(
        Connector connector,
        string service,
        ulong count,
        Action<FoundProvider> print,
        CancellationToken cancellationToken
    )
    {
        await using var client = await connector.ConnectAsync(cancellationToken).ConfigureAwait(false);
        using var search = client.Session.Services.Find(service);
        var seen = 0ul;
        await foreach (
            var provider in RequestTimeout.WithinAsync(connector.Timeout, search.ReadAsync, cancellationToken).ConfigureAwait(false)
        )
        {
            using (provider)
            {
                print(provider);
            }

            if (++seen == count)
            {
                return ExitCode.Success;
            }
        }

        if (search.SilentNodes > 0)
        {
            await Console
                .Error.WriteLineAsync($"ww: {search.SilentNodes} of {search.Nodes} nodes did not answer", CancellationToken.None)
                .ConfigureAwait(false);
        }

        return seen > 0 ? ExitCode.Success : ExitCode.NotFound;
    }

    private static string Json(FoundProvider provider) =>
        JsonSerializer.Serialize(
            new
            {
                service = provider.Location.Service,
                addresses = provider.Location.Addresses.Select(static address => address.ToString()),
                anchor = provider.Location.Anchor,
                capability = provider.Location.Capability is not null,
                meta = provider.Location.Meta,
                name = NodeName.Of(provider.Node),
                nodeName = NodeName.Of(provider.Node),
                peer = provider.Node.ToString(),
                account = provider.Account.ToString(),
            }
        );

    private static string Line(FoundProvider provider)
    {
        var location = provider.Location;
        var place = location.Anchor
            ?? (
                location.Capability is not null
                    ? $"<{AnchorKind.Capability}>"
                    : string.Join(',', location.Addresses.Select(static address => address.ToString()))
            );
        return string.Join("  ", [place, "on " + NodeName.Of(provider.Node), .. location.Meta]);
    }
}
