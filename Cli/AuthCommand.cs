using System.CommandLine;
using System.Globalization;
using Wetware.Client.Identity;
using Wetware.Core;
using Wetware.Core.Identity;

namespace Wetware.Cli;

/// <summary><c>ww auth</c>: manages the key that controls the access to a cluster, and the certificates that it signs.</summary>
internal static class AuthCommand
{
    public static Command Create() =>
        new(
            "auth",
            "Control the access to a cluster: create its authority, sign certificates for its nodes and clients, and revoke them. Start "
                + "the nodes with --authority and the id of the authority. Only 'revoke' and 'rotate' connect to the cluster."
        )
        {
            Init(),
            Id(),
            Issue(),
            Revoke(),
            Rotate(),
            List(),
            TokenCommand.Create(),
        };

    private static Option<string> Key() =>
        new("--key", "-k")
        {
            Description = "File of the authority's private key. Do not store it on the nodes.",
            HelpName = "file",
            DefaultValueFactory = _ => "authority.pem",
        };

    private static Option<KeyKind> KeyType()
    {
        var type = new Option<KeyKind>("--key-type")
        {
            Description = "Kind of a new key: ecdsa or ed25519.",
            HelpName = "kind",
            DefaultValueFactory = _ => KeyKind.Ecdsa,
        };
        type.Validators.Add(result =>
        {
            if (result.GetValueOrDefault<KeyKind>() is not (KeyKind.Ecdsa or KeyKind.Ed25519))
            {
                result.AddError("--key-type is ecdsa or ed25519.");
            }
        });
        return type;
    }

    private static Command Init()
    {
        var (key, type) = (Key(), KeyType());
        var command = new Command("init", "Create the key of an authority if it does not exist, and print its id.") { key, type };
        command.SetAction(parsed => PrintId(IdentityFile.LoadOrCreate(parsed.GetValue(key)!, parsed.GetValue(type))));
        return command;
    }

    private static Command Id()
    {
        var file = new Argument<string>("file")
        {
            Description = "File of a private key, such as identity.pem in the data folder of a node.",
        };
        var command = new Command("id", "Print the peer id of a key, for --allow.") { file };
        command.SetAction(parsed => PrintId(IdentityFile.Load(parsed.GetValue(file)!)));
        return command;
    }

    private static int PrintId(PeerKey key)
    {
        using (key)
        {
            Console.WriteLine(key.Peer);
        }

        return ExitCode.Success;
    }

    private static Command Issue()
    {
        var (key, ns, type) = (Key(), SharedOptions.Namespace(), KeyType());
        var who = new Argument<string>("identity")
        {
            Description =
                "File of the private key of a node or client. Created if it does not exist. The certificate is written next to it. Or a "
                + "peer id: then the certificate is printed. Save it next to the key (identity.cert for identity.pem).",
        };
        var roles = new Option<string[]>("--role", "-r")
        {
            Description = "Role of the peer: 'node', 'admin' (an operator), or a name for policies. Repeat for several.",
            HelpName = "name",
            DefaultValueFactory = _ => [MembershipCertificate.NodeRole],
        };
        var days = new Option<int>("--days")
        {
            Description = "How long the certificate is valid.",
            HelpName = "days",
            DefaultValueFactory = _ => 365,
        };
        days.Validators.Add(result =>
        {
            if (result.GetValueOrDefault<int>() is < 1 or > 36_500)
            {
                result.AddError("--days takes 1 to 36500.");
            }
        });
        var command = new Command("issue", "Sign a certificate for a node or client.") { who, key, ns, roles, days, type };
        command.SetAction(parsed =>
        {
            using var authority = IdentityFile.Load(parsed.GetValue(key)!);
            var end = TimeProvider.System.GetUtcNow().AddDays(parsed.GetValue(days));
            var file = PeerId.TryParse(parsed.GetValue(who), out var peer) ? null : parsed.GetValue(who)!;
            if (file is not null)
            {
                using var own = IdentityFile.LoadOrCreate(file, parsed.GetValue(type));
                peer = own.Peer;
            }

            var ledger = new AuthorityLedger(parsed.GetValue(key)!);
            CheckEarlier(ledger, peer, parsed.GetValue(roles)!);
            var certificate = Convert.ToBase64String(
                MembershipCertificate.Issue(authority, parsed.GetValue(ns)!, peer, end, parsed.GetValue(roles)!)
            );
            if (file is not null)
            {
                PrivateFile.Write(IdentityFile.CertificateOf(file), certificate);
            }

            Console.WriteLine(file is null ? certificate : peer.ToString());
            ledger.Add(peer, end, parsed.GetValue(roles)!);
            return ExitCode.Success;
        });
        return command;
    }

    /// <summary>A new certificate ends no earlier one, and lifts no revocation.</summary>
    private static void CheckEarlier(AuthorityLedger ledger, PeerId peer, string[] roles)
    {
        if (ledger.IsRevoked(peer))
        {
            throw new CommandException($"peer {peer} is revoked, so no certificate lets it in; issue one for a new key");
        }

        foreach (var earlier in ledger.Read(TimeProvider.System.GetUtcNow()))
        {
            if (earlier.Peer == peer.ToString() && earlier.State == AuthorityLedger.Valid && earlier.Roles.Split(',').Except(roles).Any())
            {
                Console.Error.WriteLine(
                    $"ww: the earlier certificate with '{earlier.Roles}' stays valid until {earlier.End:u}; to take a role away, "
                        + $"run 'ww auth revoke {peer}' and issue a certificate for a new key"
                );
            }
        }
    }

    private static Command Revoke()
    {
        var key = Key();
        var peer = new Argument<string>("peer") { Description = "Peer id of the node or client; 'ww auth list' shows them." };
        var command = new Command(
            "revoke",
            "Exclude a peer from the cluster permanently, in spite of its certificates. Its connections end within seconds. Its key cannot "
                + "be admitted again."
        )
        {
            peer,
            key,
        };
        var connect = ConnectOptions.AddTo(command);
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                if (!PeerId.TryParse(parsed.GetValue(peer), out var id))
                {
                    throw new CommandException($"'{parsed.GetValue(peer)}' is not a peer id; see 'ww auth list'");
                }

                using var authority = IdentityFile.Load(parsed.GetValue(key)!);
                var connector = connect.Read(parsed);
                await using var client = await connector.ConnectAsync(cancellationToken).ConfigureAwait(false);
                await client
                    .Session.Members.RevokeAsync(MembershipCertificate.Revoke(authority, connector.Namespace, id), cancellationToken)
                    .ConfigureAwait(false);
                new AuthorityLedger(parsed.GetValue(key)!).Revoke(id);
                return ExitCode.Success;
            }
        );
        return command;
    }

    private static Command Rotate()
    {
        var (key, type) = (Key(), KeyType());
        var next = new Argument<string>("new") { Description = "File for the new key. Created if it does not exist." };
        var command = new Command(
            "rotate",
            "Replace the key of the authority. From then on, nodes accept certificates of both keys. Issue all certificates again with the "
                + "new one, then end the old one: 'ww auth revoke OLD-ID --key NEW'."
        )
        {
            next,
            key,
            type,
        };
        var connect = ConnectOptions.AddTo(command);
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                using var authority = IdentityFile.Load(parsed.GetValue(key)!);
                using var successor = IdentityFile.LoadOrCreate(parsed.GetValue(next)!, parsed.GetValue(type));
                var connector = connect.Read(parsed);
                await using var client = await connector.ConnectAsync(cancellationToken).ConfigureAwait(false);
                await client
                    .Session.Members.RevokeAsync(
                        MembershipCertificate.Succeed(authority, connector.Namespace, successor),
                        cancellationToken
                    )
                    .ConfigureAwait(false);
                new AuthorityLedger(parsed.GetValue(next)!).Inherit(new AuthorityLedger(parsed.GetValue(key)!));
                Console.WriteLine(successor.Peer);
                return ExitCode.Success;
            }
        );
        return command;
    }

    private static Command List()
    {
        var key = Key();
        var command = new Command("list", "List the certificates that a key has signed: peer id, state, last day, roles.") { key };
        command.SetAction(parsed =>
        {
            foreach (var entry in new AuthorityLedger(parsed.GetValue(key)!).Read(TimeProvider.System.GetUtcNow()))
            {
                var end = entry.End.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);
                Console.WriteLine($"{entry.Peer}  {entry.State, -7}  {end}  {entry.Roles}");
            }

            return ExitCode.Success;
        });
        return command;
    }
}
