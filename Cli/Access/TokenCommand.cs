using System.CommandLine;
using Wetware.Cli.Configuration;
using Wetware.Cli.ConsoleIO;
using Wetware.Cli.Parsing;
using Wetware.Client.Identity;
using Wetware.Core;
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

            var file = parsed.GetValue(identity);
            using var key = file is null ? PeerKey.Create() : IdentityFile.Load(file);
            if (file is null)
            {
                var role = parsed.GetValue(metrics) ? GrantRules.MetricsRole : MembershipCertificate.AdminRole;
                key.Certificate = SecretAuthority.Certify(key, secrets.Load(parsed), parsed.GetValue(ns)!, role);
            }
            else if (key.Certificate.IsEmpty && secrets.FindGiven(parsed) is not null)
            {
                // Without a given secret, it can be the key of an allow list, which needs no certificate.
                throw new WetwareOptionsException(
                    $"{file} has no certificate beside it, which would say its rights; run 'ww auth issue {file} --role NAME' first"
                );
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
