using System.CommandLine;
using System.Text.Json;
using Wetware.Client;
using Wetware.Core;

namespace Wetware.Cli;

/// <summary><c>ww find</c>: prints the providers of a service.</summary>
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
            (parsed, cancellationToken) =>
                RunAsync(connect.Read(parsed), parsed.GetValue(service)!, parsed.GetValue(count), parsed.GetValue(json), cancellationToken)
        );
        return command;
    }

    private static async Task<int> RunAsync(
        Connector connector,
        string service,
        ulong count,
        bool json,
        CancellationToken cancellationToken
    )
    {
        await using var client = await connector.ConnectAsync(cancellationToken).ConfigureAwait(false);
        using var search = client.Session.Services.Find(service);
        var seen = 0ul;
        await foreach (var provider in Answers.WithinAsync(connector.Timeout, search.ReadAsync, cancellationToken).ConfigureAwait(false))
        {
            using (provider)
            {
                Print(provider, json);
            }

            if (++seen == count)
            {
                return ExitCode.Success;
            }
        }

        if (search.SilentNodes > 0)
        {
            await Console.Error.WriteLineAsync($"ww: {search.SilentNodes} of {search.Nodes} nodes did not answer").ConfigureAwait(false);
        }

        return seen > 0 ? ExitCode.Success : ExitCode.NotFound;
    }

    private static void Print(FoundProvider provider, bool json)
    {
        var location = provider.Location;
        if (json)
        {
            Console.WriteLine(
                JsonSerializer.Serialize(
                    new
                    {
                        service = location.Service,
                        addresses = location.Addresses.Select(static address => address.ToString()),
                        anchor = location.Anchor,
                        capability = location.Capability is not null,
                        meta = location.Meta,
                        name = NodeName.Of(provider.Node),
                        node = provider.Node.ToString(),
                        account = provider.Account.ToString(),
                    }
                )
            );
            return;
        }

        var place = location.Anchor
            ?? (
                location.Capability is not null
                    ? $"<{AnchorKind.Capability}>"
                    : string.Join(',', location.Addresses.Select(static address => address.ToString()))
            );
        Console.WriteLine(string.Join("  ", [place, "on " + NodeName.Of(provider.Node), .. location.Meta]));
    }
}
