using System.CommandLine;
using System.CommandLine.Parsing;
using System.Net;
using Wetware.Cli.Connections;
using Wetware.Cli.ConsoleIO;
using Wetware.Cli.Parsing;
using Wetware.Client;
using Wetware.Core.Multiformats;
using Wetware.Core.Text;
using Wetware.Rpc;

namespace Wetware.Cli.Discovery;

/// <summary><c>ww provide</c>: publishes the location of a service while the command runs.</summary>
internal static class ProvideCommand
{
    public static Command Create()
    {
        var service = Service();
        var addresses = new ListOption("--address")
        {
            Description = "Address of the service: host:port or a multiaddr. Repeat for several.",
            HelpName = "address",
            DefaultValueFactory = _ => [],
        };
        var anchor = new Option<string?>("--anchor")
        {
            Description = "Anchor that contains the service, such as a channel: /<node>/some/name.",
            HelpName = "path",
        };
        var meta = new Option<string[]>("--meta")
        {
            Description = "Label of the service, such as version=2. Repeat for several.",
            HelpName = "key=value",
            DefaultValueFactory = _ => [],
        };
        var ttl = Durations.Seconds("--ttl", "Stop after this time. [default: when interrupted]");
        var command = new Command(
            "provide",
            "Publish the location of a service while this command runs. 'ww find' finds it through every node."
        )
        {
            service,
            addresses,
            anchor,
            meta,
            ttl,
        };
        var connect = ConnectOptions.AddTo(command);
        var line = ResultLine.ByFlag(command);
        command.Validators.Add(result =>
            Check(result, result.GetValue(addresses)!, result.GetValue(anchor) is not null, result.GetValue(ttl))
        );
        command.SetAction(
            (parsed, cancellationToken) =>
            {
                var name = parsed.GetValue(service)!;
                var location = parsed.GetValue(anchor) is { } path
                    ? ServiceLocation.AtAnchor(name, path)
                    : ServiceLocation.AtAddresses(name, [.. parsed.GetValue(addresses)!.Select(static text => Read(text, out _)!)]);
                return RunAsync(
                    connect.Read(parsed),
                    location with
                    {
                        Meta = parsed.GetValue(meta)!,
                    },
                    parsed.GetValue(ttl) is { } seconds ? TimeSpan.FromSeconds(seconds) : null,
                    () => line.Print(parsed, new { service = name, providing = true }),
                    cancellationToken
                );
            }
        );
        return command;
    }

    private static void Check(CommandResult result, string[] addresses, bool hasAnchor, double? ttl)
    {
        if ((addresses.Length > 0) == hasAnchor)
        {
            result.AddError("the location of the service is either --address or --anchor.");
        }

        foreach (var address in addresses)
        {
            if (Read(address, out var error) is null)
            {
                result.AddError($"--address {address}: {error}");
            }
        }

        if (ttl is { } seconds and not (>= 0.001 and < 86_400))
        {
            result.AddError($"--ttl must be between 0.001 and 86400 seconds, not '{seconds}'.");
        }
    }

    /// <summary>Parses the address of a service. Both host and port are required, because a service has no defaults.</summary>
    private static Multiaddr? Read(string text, out string? error)
    {
        error = "write host:port, as in 10.0.0.7:25, or a multiaddr";
        return
            (!AddressText.TrySplit(text, out var host, out var port) || (host is not "" && port is not null))
            && AddressText.TryParse(text, IPAddress.Loopback, out var address, out error)
            ? address
            : null;
    }

    internal static Argument<string> Service() =>
        new("service") { Description = "The service: 1 to 255 bytes without control characters." };

    private static async Task<int> RunAsync(
        Connector connector,
        ServiceLocation location,
        TimeSpan? ttl,
        Action registered,
        CancellationToken cancellationToken
    )
    {
        await using var client = await connector.ConnectAsync(cancellationToken).ConfigureAwait(false);
        var end = Task.Delay(ttl ?? Timeout.InfiniteTimeSpan, cancellationToken);
        return await Failover.RunAsync(client, ProvideAsync, cancellationToken).ConfigureAwait(false);

        async Task<int> ProvideAsync()
        {
            var closed = client.Closed;
            using var registration = await RequestTimeout
                .WithinAsync(connector.Timeout, stop => client.Session.Services.ProvideAsync(location, ttl, stop), cancellationToken)
                .ConfigureAwait(false);
            await Console.Error.WriteLineAsync($"ww: providing {location.Service}", CancellationToken.None).ConfigureAwait(false);
            registered();
            if (await Task.WhenAny(closed, end).ConfigureAwait(false) == closed)
            {
                throw new RpcException(RpcErrorType.Disconnected, "the node was lost, and with it the registration");
            }

            await end.ConfigureAwait(false);
            return ExitCode.Success;
        }
    }
}
