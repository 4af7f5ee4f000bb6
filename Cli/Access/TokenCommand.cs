using System.CommandLine;
using Wetware.Cli.Configuration;
using Wetware.Cli.ConsoleIO;
using Wetware.Client.Identity;
using Wetware.Core;
using Wetware.Host.Sessions;

namespace Wetware.Cli.Access;

/// <summary><c>ww auth token</c>: prints a signed token with which a client logs in at the HTTP ports of a cluster.</summary>
internal static class TokenCommand
{
    private const int DaysMax = 3650;

    public static Command Create()
    {
        var (identity, ns) = (SharedOptions.Identity(), SharedOptions.Namespace());
        identity.Description = "File with the private key whose rights the token has.";
        var valid = Durations.Option("--valid", "Time until the token expires; 12 hours by default.");
        var command = new Command("token", "Print a token for the dashboard and /metrics. Keep it secret.")
        {
            identity,
            ns,
            valid,
            Contexts.Option,
        };
        var result = ResultLine.ByFlag(command);
        command.SetAction(parsed =>
        {
            var time = parsed.GetResult(valid) is null ? TimeSpan.FromHours(12) : parsed.GetValue(valid);
            if (time <= TimeSpan.Zero || time.TotalDays > DaysMax)
            {
                throw new WetwareOptionsException($"--valid must be more than 0 and at most {DaysMax}d");
            }

            using var key = IdentityFile.Load(
                parsed.GetValue(identity) ?? throw new WetwareOptionsException("a token needs your key: add --identity FILE")
            );
            var expires = DateTimeOffset.UtcNow + time;
            var token = LoginToken.Sign(key, parsed.GetValue(ns)!, expires);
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
