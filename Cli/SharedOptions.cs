using System.CommandLine;
using System.CommandLine.Parsing;
using Wetware.Cli.Parsing;
using Wetware.Client;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Core.Text;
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
        var option = new ListOption("--join", "-j")
        {
            Description =
                "Address of a node: host:port or a multiaddr. If it ends in /p2p/PEER, no other node is accepted there; 'ww whoami' "
                + "prints this form. Repeat to try several.",
            HelpName = "address",
            DefaultValueFactory = _ => [DefaultAddress],
        };
        RefuseBad(option, static text => Endpoints.ParseDial(text));
        return option;
    }

    /// <summary>The option <c>--discover</c>, which says where to search for peers. Without a value, the search is on this host.</summary>
    public static Option<string[]> Discover(string description)
    {
        var option = new ListOption("--discover")
        {
            Description =
                description
                + " Without a value, on this machine. 'lan' for its networks, a multicast group, a network (10.0.1.0/24), a port, "
                + "0 for any (/ip4/127.0.0.1/udp/0), or a peer. Repeat for several.",
            HelpName = "multiaddr",
            Arity = ArgumentArity.ZeroOrMore,
            CustomParser = result => result.Tokens.Count > 0 ? [.. result.Tokens.Select(token => token.Value)] : [BootTarget.Default],
            IsValue = static text =>
                text.StartsWith("/ip", StringComparison.Ordinal)
                || (!text.All(char.IsAsciiDigit) && BootTarget.TryParse(text, out _, out _)),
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

    public static Option<CryptoProvider> Crypto() =>
        new("--crypto")
        {
            Description = "Provider of keys and TLS: the operating system or managed code. Auto is system on Linux, and managed elsewhere.",
            HelpName = "auto|system|managed",
            CustomParser = static result =>
                Read("--crypto", result, static text =>
                    text.All(char.IsAsciiLetter) && Enum.TryParse<CryptoProvider>(text, ignoreCase: true, out var provider)
                        ? provider
                        : throw new ValueException("auto, system or managed", text)
                ) ?? CryptoProvider.Auto,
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
            Description =
                "How long to wait for a node to answer. In an outage, ww tries other nodes for a minute, "
                + "or for this long if you pass the option.",
            HelpName = "time",
            DefaultValueFactory = static _ => 15,
            CustomParser = static result =>
            {
                var time = Read("--timeout", result, static text => DurationText.Parse(text));
                if (time is { TotalSeconds: <= 0 or >= 86_400 })
                {
                    result.AddError($"--timeout must be between 0 and 86400 seconds, not '{result.Tokens[0].Value}'.");
                }

                return time?.TotalSeconds ?? 0;
            },
        };

    /// <summary>
    /// The option <c>--placement-group</c>. A placement group is a shard: a Raft group with its own
    /// queues and keys.
    /// </summary>
    public static Option<ulong> PlacementGroup(string description = "The placement group. Each has its own keys.")
    {
        var option = new Option<ulong>("--placement-group")
        {
            Description = description,
            HelpName = "number",
            DefaultValueFactory = static _ => 1,
        };
        option.Validators.Add(static result =>
        {
            if (result.Tokens is [{ Value: "0" }])
            {
                result.AddError("--placement-group starts at 1.");
            }
        });
        return option;
    }

    /// <summary>Parses the value of an option. Call it from the option's <c>CustomParser</c>.</summary>
    /// <returns>The value; null if the text is invalid, in which case an error has been added to the result.</returns>
    public static T? Read<T>(string name, ArgumentResult result, Func<string, T> read)
        where T : struct
    {
        try
        {
            return read(result.Tokens[0].Value);
        }
        catch (ValueException failure)
        {
            result.AddError($"{name} {failure.Message}.");
            return null;
        }
    }

    /// <summary>
    /// Checks each value of an option while the command line is parsed, so that an error names the option and its source.
    /// </summary>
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

    /// <summary>An option for a limit on a count or a size. Its default of zero means no limit, so a user cannot enter zero.</summary>
    public static Option<ulong> Limit(string name, string description, string unit, params string[] aliases) =>
        new(name, aliases)
        {
            Description = description,
            HelpName = unit,
            CustomParser = result =>
            {
                var limit = Read<ulong>(name, result, unit == "size" ? SizeText.Parse<ulong> : NumberText.Whole<ulong>);
                if (limit == 0)
                {
                    var wanted = unit == "size" ? "a size" : "a whole number";
                    result.AddError($"{name} must be {wanted} above 0, not '{result.Tokens[0].Value}'; leave it out for no limit.");
                }

                return limit ?? 0;
            },
        };
}
