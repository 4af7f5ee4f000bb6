using System.CommandLine;
using Wetware.Client;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Host.Membership.Boot;
using Wetware.Host.Settings;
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
        new("--timeout")
        {
            Description = "How long to wait for a node to answer. If given, also how long to try other nodes, instead of a minute.",
            HelpName = "time",
            DefaultValueFactory = static _ => 15,
            CustomParser = static result =>
            {
                var text = result.Tokens[0].Value;
                if (SettingText.ParseDuration(text) is { TotalSeconds: > 0 and < 86_400 } time)
                {
                    return time.TotalSeconds;
                }

                result.AddError($"--timeout must be between 0 and 86400 seconds, not '{text}'.");
                return 0;
            },
        };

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

    /// <summary>An option for a count or a size. Its default of zero stands for none, so a user cannot enter zero.</summary>
    public static Option<ulong> Limit(string name, string description, string unit, params string[] aliases) =>
        new(name, aliases)
        {
            Description = description,
            HelpName = unit,
            CustomParser = result =>
            {
                var text = result.Tokens[0].Value;
                var isSize = unit == "size";
                if (SettingText.Parse(typeof(ulong), text) is ulong limit and > 0 && (isSize || char.IsDigit(text[^1])))
                {
                    return limit;
                }

                var wanted = isSize ? "a size above 0, such as 4096 or 64MiB" : "a whole number above 0";
                result.AddError($"{name} must be {wanted}, not '{text}'; leave it out for no limit.");
                return 0;
            },
        };
}
