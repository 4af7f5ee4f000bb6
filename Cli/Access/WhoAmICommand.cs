using System.CommandLine;
using System.Globalization;
using System.Text.Json;
using Wetware.Cli.Connections;
using Wetware.Client;
using Wetware.Client.Net;
using Wetware.Core;

namespace Wetware.Cli.Access;

/// <summary><c>ww whoami</c>: shows the account of this client, and what it may do on a node.</summary>
internal static class WhoAmICommand
{
    public static Command Create()
    {
        var json = SharedOptions.Json();
        var command = new Command(
            "whoami",
            "Show your peer id, the roles and the expiry of your certificate, and what you may do on a node."
        )
        {
            json,
        };
        return ConnectOptions.ConnectedWithExitCode(command, (parsed, client, _, _) =>
            Task.FromResult(Print(client, parsed.GetValue(json)))
        );
    }

    private static int Print(WetwareClient client, bool json)
    {
        var account = client.Session.Account;
        // This address includes the node's peer id, so a command that connects to it accepts no other node.
        var address = Endpoints.ToPeer(client.Address, client.Session.Peer);
        var end = account.End?.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);
        if (json)
        {
            var (peer, node) = (account.Peer.ToString(), client.Session.Peer.ToString());
            Console.WriteLine(
                JsonSerializer.Serialize(
                    new
                    {
                        peer,
                        roles = account.Roles,
                        end,
                        expires = account.End,
                        node,
                        nodeName = NodeName.Of(client.Session.Peer),
                        address = address.ToString(),
                        rule = account.Rule,
                        grants = account.Grants,
                    }
                )
            );
            return ExitCode.Success;
        }

        Console.WriteLine($"peer   {account.Peer}");
        Console.WriteLine($"roles  {(account.Roles.Count > 0 ? string.Join(", ", account.Roles) : "-")}");
        Console.WriteLine($"ends   {end ?? "-"}");
        Console.WriteLine($"node   {NodeName.Of(client.Session.Peer)}");
        Console.WriteLine($"at     {address}");
        Console.WriteLine($"by     {account.Rule}");
        PrintGrants(account.Grants);
        return ExitCode.Success;
    }

    /// <summary>Prints rights, one per line.</summary>
    public static void PrintGrants(IReadOnlyList<string> grants)
    {
        for (var i = 0; i < grants.Count; i++)
        {
            Console.WriteLine($"{(i == 0 ? "may" : ""), -7}{grants[i]}");
        }

        if (grants.Count == 0)
        {
            Console.WriteLine("may    nothing: the login is refused");
        }
    }
}
