using System.CommandLine;
using Wetware.Cli.Configuration;
using Wetware.Cli.ConsoleIO;
using Wetware.Cli.Parsing;
using Wetware.Client.Identity;
using Wetware.Core;
using Wetware.Core.Files;
using Wetware.Core.Identity;
using Wetware.Host.Access;
using Wetware.Host.Sessions;

namespace Wetware.Cli.Access;

/// <summary><c>ww auth token</c>: prints a signed token with which a client logs in at the HTTP ports of a cluster.</summary>
internal static class TokenCommand
{
    private const int DaysMax = 3650;

    public static Command Create()
    {
        var (identity, ns) = (SharedOptions.Identity(), SharedOptions.Namespace());
        identity.Description = "File with the private key whose rights the token has. [default: all rights, by the secret]";
        var valid = Durations.Option("--valid", "Time until the token expires; 12 hours by default.");
        var metrics = new Option<bool>("--metrics")
        {
            Description = "Make a token for a scraper, which sees the metrics and the status of nodes, and no data. It needs the secret.",
        };
        var output = new Option<string?>("--output", "-o")
        {
            Description = "Write the token to this file, which only you can read, instead of printing it.",
            HelpName = "file",
        };
        var command = new Command("token", "Print a token for the HTTP API, the dashboard and /metrics. Keep it secret.")
        {
            identity,
            ns,
            valid,
            metrics,
            output,
            Contexts.Option,
        };
        var secrets = new SecretOptions(command);
        Conflicts.Refuse(command, identity, metrics);
        var result = ResultLine.ByFlag(command);
        command.SetAction(parsed =>
        {
            var time = parsed.GetResult(valid) is null ? LoginToken.ValidityDefault : parsed.GetValue(valid);
            if (time <= TimeSpan.Zero || time.TotalDays > DaysMax)
            {
                throw new WetwareOptionsException($"--valid must be more than 0 and at most {DaysMax}d");
            }

            using var key = parsed.GetValue(identity) is { } file ? IdentityFile.Load(file) : PeerKey.Create();
            if (key.Certificate.IsEmpty)
            {
                // A key of an allow list needs no certificate, so create no secret for it.
                var secret = parsed.GetValue(identity) is null ? secrets.Load(parsed) : secrets.FindGiven(parsed) ?? SecretFiles.FindOwn();
                var role = parsed.GetValue(metrics) ? GrantRules.MetricsRole : MembershipCertificate.AdminRole;
                key.Certificate = secret is null ? [] : SecretAuthority.Certify(key, secret, parsed.GetValue(ns)!, role);
            }

            var expires = DateTimeOffset.UtcNow + time;
            var token = LoginToken.Sign(key, parsed.GetValue(ns)!, expires);
            if (parsed.GetValue(output) is { } path)
            {
                PrivateFile.Write(path, token + "\n");
                result.Print(
                    parsed,
                    new
                    {
                        file = path,
                        peer = key.Peer.ToString(),
                        expires,
                    }
                );
                return;
            }

            result.Print(
                parsed,
                new
                {
                    token,
                    peer = key.Peer.ToString(),
                    expires,
                },
                token
            );
        });
        return command;
    }
}
