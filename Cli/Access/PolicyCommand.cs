using System.CommandLine;
using Wetware.Cli.Changes;
using Wetware.Cli.Connections;
using Wetware.Cli.ConsoleIO;
using Wetware.Cli.Parsing;
using Wetware.Client;
using Wetware.Client.Identity;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Host.Access;
using Wetware.Host.Platform.Settings;
using Wetware.Host.Sessions;

namespace Wetware.Cli.Access;

/// <summary><c>ww policy</c>: checks, shows and replaces the access policy, which says what clients may do.</summary>
internal static class PolicyCommand
{
    public static Command Create() =>
        new("policy", "Decide what clients may do: check a policy file, show the policy of a node, or replace that of the cluster.")
        {
            Check(),
            Show(),
            Set(),
            Clear(),
        };

    private static Argument<string> File() => new("file") { Description = "The policy, in TOML; see docs/operate/security.md." };

    private static ClusterPolicy Read(string file) => PolicyReader.RequireContent(PolicyReader.ReadFile(file, ServiceNames.All));

    private static Command Check()
    {
        var file = File();
        var who = new Option<string?>("--as")
        {
            Description = "Print what this client may do: a peer id, or the file of a key with its certificate next to it.",
            HelpName = "key",
        };
        var roles = new ListOption("--role", "-r")
        {
            Description = "Role of the client of --as, in addition to those in its certificate. Repeat for several.",
            HelpName = "name",
        };
        var ns = SharedOptions.Namespace();
        var command = new Command("check", "Check a policy file without connecting to a node.") { file, who, roles, ns };
        var result = ResultLine.ByFlag(command);
        command.SetAction(parsed =>
        {
            var policy = Read(parsed.GetValue(file)!);
            if (parsed.GetValue(who) is not { } key)
            {
                if (parsed.GetResult(roles) is not null)
                {
                    throw new WetwareOptionsException("--role needs --as, which names the client");
                }

                WarnIfUnmarked(policy);
                result.Print(parsed, new { sections = policy.Count }, $"ok: {policy.Count} sections");
                return ExitCode.Success;
            }

            var (peer, shown) = Find(key, parsed.GetValue(ns)!);
            WarnIfUnmarked(policy);
            string[] all = [.. shown, .. parsed.GetValue(roles) ?? []];
            if (result.IsJson(parsed))
            {
                var (rule, grants) = GrantRules.HasAll(all)
                    ? ("its role", [GrantText.All])
                    : (policy.Explain(peer, all), policy.Decide(peer, all).Describe(ServiceNames.All).ToArray());
                result.Print(
                    parsed,
                    new
                    {
                        sections = policy.Count,
                        peer = peer.ToString(),
                        roles = all,
                        rule,
                        grants,
                    }
                );
                return ExitCode.Success;
            }

            Console.WriteLine($"peer   {peer}");
            Console.WriteLine($"roles  {(all.Length > 0 ? string.Join(", ", all) : "-")}");
            if (GrantRules.HasAll(all))
            {
                Console.WriteLine("may    everything, by its role");
                return ExitCode.Success;
            }

            Console.WriteLine($"by     {policy.Explain(peer, all)}");
            WhoAmICommand.PrintGrants(policy.Decide(peer, all).Describe(ServiceNames.All));
            return ExitCode.Success;
        });
        return command;
    }

    private static void WarnIfUnmarked(ClusterPolicy policy)
    {
        if (!FileMarkers.AreIn(policy.Text))
        {
            Console.Error.WriteLine(Printable.Of($"ww: {policy.Source} cannot be checked for truncation; {FileMarkers.Advice}"));
        }
    }

    private static Command Show()
    {
        var command = new Command("show", "Print the policy that applies on a node.");
        var connect = ConnectOptions.AddTo(command);
        var result = ResultLine.ByFlag(command);
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                await using var client = await connect.Read(parsed).ConnectAsync(cancellationToken).ConfigureAwait(false);
                var (text, source) = await client.Session.Members.GetPolicyAsync(cancellationToken).ConfigureAwait(false);
                await Console
                    .Error.WriteLineAsync(
                        source.Length > 0 ? $"ww: {source}" : "ww: there is no policy; clients have the default rights",
                        CancellationToken.None
                    )
                    .ConfigureAwait(false);
                Console.Write(result.IsJson(parsed) ? "" : text);
                result.Print(parsed, new { source, policy = text });
                return ExitCode.Success;
            }
        );
        return command;
    }

    private static Command Set()
    {
        var file = File();
        var command = new Command("set", "Replace the policy of the cluster. All nodes without --policy apply it within seconds.") { file };
        return Replacing(command, parsed => Read(parsed.GetValue(file)!).Text);
    }

    private static Command Clear() =>
        Replacing(new Command("clear", "Remove the policy of the cluster. Then clients can use all data."), static _ => "");

    private static Command Replacing(Command command, Func<ParseResult, string> text)
    {
        var open = new ConfirmationFlag("Confirm a change that gives all data to every client.", "--open");
        var connect = ConnectOptions.AddTo(command);
        var result = ResultLine.ByFlag(command);
        var change = new ChangeOptions(command, result, open);
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                var policy = text(parsed);
                await using var client = await connect.Read(parsed).ConnectAsync(cancellationToken).ConfigureAwait(false);
                if (await change.ShowAsync(parsed, client.Session.DryRun.SetPolicyAsync(policy, cancellationToken)))
                {
                    await change.MembersOf(parsed, client.Session).SetPolicyAsync(policy, cancellationToken);
                    result.Print(parsed, new { policy });
                }

                return ExitCode.Success;
            }
        );
        return command;
    }

    /// <summary>Resolves a peer id or a key file to a peer. For a file, it also returns the roles in the peer's certificate.</summary>
    private static (PeerId Peer, IReadOnlyList<string> Roles) Find(string key, string ns)
    {
        if (NamedPeer.IsIdAndNoFile(key, out var peer))
        {
            return (peer, []);
        }

        using var own = IdentityFile.Load(key);
        return own.Certificate.IsEmpty ? (own.Peer, [])
            : MembershipCertificate.TryRead(own.Certificate.Span, ns, out var certificate) ? (own.Peer, certificate.Roles)
            : throw new CommandException($"the certificate of {key} is not for namespace '{ns}'; name its own with --namespace");
    }
}
