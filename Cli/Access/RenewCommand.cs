using System.CommandLine;
using System.Globalization;
using System.Text.Json;
using Wetware.Cli.Connections;
using Wetware.Cli.ConsoleIO;
using Wetware.Client;
using Wetware.Client.Identity;
using Wetware.Core;
using Wetware.Core.Identity;

namespace Wetware.Cli.Access;

/// <summary><c>ww auth renew</c>: signs new certificates, and hands them to a running cluster.</summary>
internal static class RenewCommand
{
    public static Command Create(Option<string> key, Option<int> days)
    {
        var peers = new Argument<string[]>("peer")
        {
            Description =
                "Peer ids of nodes or clients, as in 'ww auth list', or names of members. [default: all members and running nodes]",
            Arity = ArgumentArity.ZeroOrMore,
        };
        var clients = new Option<bool>("--clients")
        {
            Description = "Also renew the clients that the cluster has seen, unless their certificates have expired.",
        };
        var command = new Command(
            "renew",
            "Renew the certificates of all nodes while they serve, or after they have expired. The roles stay, and no file is copied. It "
                + "logs in with the authority's key, so it needs no --identity."
        )
        {
            peers,
            key,
            days,
            clients,
        };
        var connect = ConnectOptions.AddTo(command);
        var result = ResultLine.ByFlag(command);
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                var named = Array.ConvertAll(parsed.GetValue(peers) ?? [], NamedPeer.Parse);
                if (!File.Exists(parsed.GetValue(key)))
                {
                    throw new CommandException(
                        $"there is no authority's key {parsed.GetValue(key)}; name it with --key. A certificate that a secret has signed is renewed with 'ww auth issue FILE'"
                    );
                }

                using var authority = IdentityFile.Load(parsed.GetValue(key)!);
                var ledger = new AuthorityLedger(parsed.GetValue(key)!);
                ledger.WarnIfReplaced();
                var connector = connect.Read(parsed).AsAuthority(authority);
                await using var client = await connector.ConnectAsync(cancellationToken).ConfigureAwait(false);
                var renewal = new CertificateRenewal(client, connector.Timeout);
                var holders = await renewal.ListAsync(cancellationToken).ConfigureAwait(false);

                var now = TimeProvider.System.GetUtcNow();
                var signer = new RenewalSigner(authority, connector.Namespace, ledger, now.AddDays(parsed.GetValue(days)));
                var nodes = holders.Where(static one => one.IsNode).Select(static one => one.Peer);
                var chosen = Choose(holders, Array.ConvertAll(named, one => one.Resolve(nodes)), parsed.GetValue(clients), now);
                var (signed, refused) = signer.Sign(chosen);
                var outcomes = await RecordAsync(ledger, signed, renewal.DeliverAsync(signed, holders, cancellationToken))
                    .ConfigureAwait(false);
                var certificates = signed.ToDictionary(static one => one.Peer);
                foreach (var peer in chosen.Select(static one => one.Peer))
                {
                    Print(parsed, result, peer, certificates.GetValueOrDefault(peer), refused.GetValueOrDefault(peer) ?? outcomes[peer]);
                }

                var open = refused.Count + outcomes.Values.Count(static one => one.State is RenewalState.Pending or RenewalState.Failed);
                return open == 0 ? ExitCode.Success : throw new CommandException($"{open} of {chosen.Count} renewals are not confirmed");
            }
        );
        return command;
    }

    /// <summary>
    /// Awaits the delivery of the certificates to a node, and records them in the authority's ledger unless the node denied the request.
    /// They are recorded after other failures too, because after a timeout the node might have stored them.
    /// </summary>
    private static async Task<T> RecordAsync<T>(AuthorityLedger ledger, List<MembershipCertificate> signed, Task<T> delivery)
    {
        await ((Task)delivery).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (delivery.Exception?.InnerException is not WetwareException { Reason: FailureReason.Denied })
        {
            ledger.Add(signed);
        }

        return await delivery.ConfigureAwait(false);
    }

    /// <summary>
    /// Selects the peers to renew. A client with an expired certificate is selected only if the command line names it, because the operator
    /// might have let the certificate expire on purpose.
    /// </summary>
    private static List<CertificateHolder> Choose(List<CertificateHolder> holders, PeerId[] named, bool hasClients, DateTimeOffset now) =>
        [
            .. named
                .Select(peer => holders.Find(one => one.Peer == peer) ?? new(peer, null, IsNode: false, []))
                .Concat(holders.Where(one => one.IsNode ? named.Length == 0 : hasClients && one.Certificate?.End >= now))
                .DistinctBy(static one => one.Peer),
        ];

    private static void Print(ParseResult parsed, ResultLine result, PeerId peer, MembershipCertificate? signed, RenewalOutcome outcome)
    {
        var state = JsonNamingPolicy.CamelCase.ConvertName($"{outcome.State}");
        var isValid = outcome.State is RenewalState.Renewed or RenewalState.Pending;
        var fields = new
        {
            peer = peer.ToString(),
            state,
            expires = isValid ? signed?.End : null,
            roles = signed?.Roles ?? [],
            reason = outcome.Reason,
        };
        string[] words =
        [
            fields.peer,
            $"{state, -7}",
            fields.expires?.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture) ?? "",
            string.Join(',', fields.roles),
            outcome.State == RenewalState.Pending ? $"it takes the certificate when it returns: {outcome.Reason}" : outcome.Reason,
        ];
        result.Print(parsed, fields, Printable.Of(string.Join("  ", words.Where(static word => word.Length > 0))));
    }
}
