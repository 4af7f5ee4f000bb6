using System.CommandLine;
using System.Globalization;
using Wetware.Client;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Host.Membership.Boot;
using Wetware.Membership.Boot;

namespace Wetware.Cli;

/// <summary>The options that several commands have, with their defaults.</summary>
internal static class SharedOptions
{
    /// <summary>The default address on which a node listens and to which a client connects.</summary>
    public const string DefaultAddress = "/ip4/127.0.0.1/tcp/8822";

    public static Option<string[]> Join()
    {
        var option = new Option<string[]>("--join", "-j")
        {
            Description =
                "Multiaddr of a node to connect to. If it ends in /p2p/PEER, no other node is accepted there; 'ww whoami' prints this "
                + "form. Repeat to try several.",
            HelpName = "multiaddr",
            DefaultValueFactory = _ => [DefaultAddress],
        };
        RefuseBad(option, static text => Endpoints.ParseDial(text));
        return option;
    }

    /// <summary>Where to search for peers. Without a value, the default place.</summary>
    public static Option<string[]> Discover(string description)
    {
        var option = new Option<string[]>("--discover")
        {
            Description =
                description
                + " A multicast group (/ip4/228.8.8.8/udp/8822/multicast/lo), a network (/ip4/10.0.1.0/udp/8822/cidr/24), a port, "
                + "0 for any (/ip4/127.0.0.1/udp/0), or a peer. Repeat for several.",
            HelpName = "multiaddr",
            Arity = ArgumentArity.ZeroOrMore,
            CustomParser = result => result.Tokens.Count > 0 ? [.. result.Tokens.Select(token => token.Value)] : [BootTarget.Default],
            DefaultValueFactory = _ => [],
        };
        RefuseBad(option, static text => BootFinder.Parse(text));
        return option;
    }

    public static Option<bool> Insecure() =>
        new("--insecure")
        {
            Description =
                "Connect without encryption and without proof of identity. All nodes and clients of a cluster must use the same value.",
        };

    public static Option<string> Namespace() =>
        new("--namespace", "--ns")
        {
            Description = "Name of the cluster. Nodes of other clusters are rejected.",
            HelpName = "name",
            DefaultValueFactory = _ => WetwareClientOptions.Default.Namespace,
        };

    public static Option<string?> Identity() =>
        new("--identity-file", "--identity", "-i")
        {
            Description = "File with the private key for the login. [default: a new key]",
            HelpName = "file",
        };

    public static Option<bool> Json() => new("--json") { Description = "Print JSON, one object per line." };

    public static Option<double> Timeout() =>
        Seconds("--timeout", "How long to wait for a node to answer. If given, also how long to try other nodes, instead of a minute.", 15);

    /// <summary>Checks each value of an option together with the command line, so that an error names the option and its source.</summary>
    /// <param name="option">The option.</param>
    /// <param name="check">Throws <see cref="WetwareOptionsException"/> if a value is invalid.</param>
    public static void RefuseBad(Option option, Action<string> check) =>
        option.Validators.Add(result =>
        {
            foreach (var token in result.Tokens)
            {
                try
                {
                    check(token.Value);
                }
                catch (WetwareOptionsException failure)
                {
                    result.AddError($"{option.Name}: {failure.Message}.");
                }
            }
        });

    public static Option<double> Seconds(string name, string description, double otherwise)
    {
        var option = new Option<double>(name)
        {
            Description = description,
            HelpName = "seconds",
            DefaultValueFactory = _ => otherwise,
        };
        option.Validators.Add(result =>
        {
            var text = result.Tokens.Count > 0 ? result.Tokens[0].Value : otherwise.ToString(CultureInfo.InvariantCulture);
            if (
                !double.TryParse(text, CultureInfo.InvariantCulture, out var seconds)
                || (seconds != otherwise && seconds is not (> 0 and < 86_400))
            )
            {
                result.AddError($"{name} must be between 0 and 86400 seconds, not '{text}'.");
            }
        });
        return option;
    }
}
