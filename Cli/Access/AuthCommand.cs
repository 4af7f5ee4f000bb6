using System.CommandLine;
using System.Globalization;
using Wetware.Cli.Changes;
using Wetware.Cli.Connections;
using Wetware.Cli.ConsoleIO;
using Wetware.Cli.Parsing;
using Wetware.Client.Identity;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Host.Sessions;

namespace Wetware.Cli.Access;

/// <summary><c>ww auth</c>: manages a cluster's secret or certificate authority, and the certificates that they sign.</summary>
internal static class AuthCommand
{
    public static Command Create() =>
        new(
            "auth",
            "Control the access to a cluster: make its secret or its authority, sign certificates and tokens, and revoke keys. Only "
                + "'renew', 'revoke' and 'rotate' connect to the cluster."
        )
        {
            SecretCommand.Create(),
            Init(),
            Id(),
            Issue(),
            RenewCommand.Create(Key(), Days()),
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

    private static Option<int> Days()
    {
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
        return days;
    }

    private static Command Init()
    {
        var (key, type) = (Key(), KeyType());
        var command = new Command("init", "Create the key of an authority if it does not exist, and print its id.") { key, type };
        var result = ResultLine.ByFlag(command);
        command.SetAction(parsed => PrintId(parsed, result, IdentityFile.LoadOrCreate(parsed.GetValue(key)!, parsed.GetValue(type))));
        return command;
    }

    private static Command Id()
    {
        var file = new Argument<string>("file")
        {
            Description = "File of a private key, such as identity.pem in the data folder of a node.",
        };
        var command = new Command("id", "Print the peer id of a key, for --allow.") { file };
        var result = ResultLine.ByFlag(command);
        command.SetAction(parsed => PrintId(parsed, result, IdentityFile.Load(parsed.GetValue(file)!)));
        return command;
    }

    private static int PrintId(ParseResult parsed, ResultLine result, PeerKey key)
    {
        using (key)
        {
            result.Print(parsed, new { peer = key.Peer.ToString() }, key.Peer.ToString());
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
        var roles = new ListOption("--role", "-r")
        {
            Description =
                "Role of the peer: 'node', 'admin' (an operator), or a name for policies. Repeat for several. [default: those of its last "
                + "certificate; a new peer needs one]",
            HelpName = "name",
        };
        var days = Days();
        var command = new Command("issue", "Sign a certificate for a node or client, with the authority's key or the cluster's secret.")
        {
            who,
            key,
            ns,
            roles,
            days,
            type,
        };
        var secrets = new SecretOptions(command);
        var result = ResultLine.ByFlag(command);
        command.SetAction(parsed =>
        {
            using var signer = SigningKey.Load(parsed, key, secrets, parsed.GetValue(ns)!);
            var end = TimeProvider.System.GetUtcNow().AddDays(parsed.GetValue(days));
            var ledger = signer.Ledger;
            ledger?.WarnIfReplaced();
            var named = parsed.GetValue(roles) is { Length: > 0 } given ? given : null;
            var (file, peer, shown) = ReadPeer(
                parsed.GetValue(who)!,
                parsed.GetValue(type),
                parsed.GetValue(ns)!,
                mayCreate: named is not null
            );
            var granted = named ?? ledger?.Roles().GetValueOrDefault(peer.ToString()) ?? shown ?? throw RoleNeeded();
            var certificate = Sign(signer.Key, parsed.GetValue(ns)!, peer, end, granted);
            if (ledger is not null)
            {
                CheckEarlier(ledger, peer, granted, end);
            }

            if (file is not null)
            {
                PrivateFile.Write(IdentityFile.CertificateOf(file), certificate);
            }

            result.Print(
                parsed,
                new
                {
                    peer = peer.ToString(),
                    roles = granted,
                    expires = end,
                    certificate,
                },
                file is null ? certificate : peer.ToString()
            );
            ledger?.Add(peer, end, granted);
            return ExitCode.Success;
        });
        return command;
    }

    /// <summary>
    /// Resolves an argument that is a peer id or the path of a key file. A missing key file is created, if it may be. <c>Roles</c> are those
    /// of the certificate next to the file; null if there is no certificate.
    /// </summary>
    private static (string? File, PeerId Peer, string[]? Roles) ReadPeer(string who, KeyKind kind, string ns, bool mayCreate)
    {
        if (NamedPeer.IsIdAndNoFile(who, out var peer))
        {
            return (null, peer, null);
        }

        using var own = mayCreate || File.Exists(who) ? IdentityFile.LoadOrCreate(who, kind) : throw RoleNeeded();
        var hasOne = MembershipCertificate.TryRead(own.Certificate.Span, ns, out var last) && last.Peer == own.Peer;
        return (who, own.Peer, hasOne ? [.. last!.Roles] : null);
    }

    private static WetwareOptionsException RoleNeeded() =>
        new("a new certificate needs --role: 'node' for a node, 'admin' for an operator (both have all rights), or a name for the policy");

    private static string Sign(PeerKey authority, string ns, PeerId peer, DateTimeOffset end, string[] roles)
    {
        if (Array.Exists(roles, static role => role.Length == 0 || role.Any(static one => one == ',' || char.IsControl(one))))
        {
            throw new WetwareOptionsException("a role is a name without commas and control characters; repeat --role for several");
        }

        try
        {
            return Convert.ToBase64String(MembershipCertificate.Issue(authority, ns, peer, end, roles));
        }
        catch (ArgumentException)
        {
            throw new WetwareOptionsException(
                $"a certificate has at most {MembershipCertificate.RolesMax} roles and {MembershipCertificate.BytesMax} bytes"
            );
        }
    }

    /// <summary>
    /// Checks a new certificate against the ledger, which records what the authority has signed. Throws if the peer is revoked, or if it is
    /// new and has the same account number (32 bits derived from the peer id) as a peer in the ledger. Warns if the peer has a valid
    /// certificate that defeats a change of roles, because a new certificate does not replace earlier ones.
    /// </summary>
    private static void CheckEarlier(AuthorityLedger ledger, PeerId peer, string[] roles, DateTimeOffset end)
    {
        if (ledger.IsRevoked(peer))
        {
            throw new CommandException($"peer {peer} is revoked, so no certificate lets it in; issue one for a new key");
        }

        var (known, number) = (ledger.Roles().Keys, SessionRights.NumberOf(peer));
        if (
            !known.Contains(peer.ToString())
            && known.FirstOrDefault(other => PeerId.TryParse(other, out var id) && SessionRights.NumberOf(id) == number) is { } twin
        )
        {
            throw new CommandException($"peer {peer} would share the account of {twin}; issue a certificate for another key");
        }

        var all = ledger.Read(TimeProvider.System.GetUtcNow());
        foreach (var earlier in all.Where(one => one.Peer == peer.ToString() && one.State == AuthorityLedger.Valid))
        {
            if (earlier.Roles.Split(',').Except(roles).Any())
            {
                Console.Error.WriteLine(
                    $"ww: the earlier certificate with '{earlier.Roles}' stays valid until {earlier.End:u}; to take a role away, "
                        + $"run 'ww auth revoke {peer}' and issue a certificate for a new key"
                );
            }
            else if (earlier.End > end && roles.Except(earlier.Roles.Split(',')).Any())
            {
                Console.Error.WriteLine(
                    $"ww: nodes that know the certificate with '{earlier.Roles}' ignore this one, because that one ends later "
                        + $"({earlier.End:u}); use more --days, or a new key"
                );
            }
        }
    }

    private static Command Revoke()
    {
        var key = Key();
        var peer = new Argument<string>("peer")
        {
            Description = "Peer id of the node or client, as in 'ww auth list', or the name of a member.",
        };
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
        var result = ResultLine.ByFlag(command);
        var change = new ChangeOptions(command, result, ChangeOptions.Force("it ends a majority, or gives up the last copy of something"));
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                var named = NamedPeer.Parse(parsed.GetValue(peer)!);
                var connector = connect.Read(parsed);
                using var signer = SigningKey.Load(parsed, key, connect.Secrets, connector.Namespace);
                await using var client = await connector.ConnectAsync(cancellationToken).ConfigureAwait(false);
                var id = named.Resolve(
                    named.IsMember ? (await client.Session.Members.ListAsync(cancellationToken)).Select(static one => one.Peer) : []
                );
                var revocation = MembershipCertificate.Revoke(signer.Key, connector.Namespace, id);
                if (!await change.ShowAsync(parsed, client.Session.DryRun.RevokeAsync(revocation, cancellationToken)))
                {
                    return ExitCode.Success;
                }

                await change.MembersOf(parsed, client.Session).RevokeAsync(revocation, cancellationToken);
                signer.Ledger?.Revoke(id);
                result.Print(parsed, new { peer = id.ToString(), revoked = true });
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
            "Replace the key of the authority. From then on, nodes accept certificates of both keys. Renew all certificates with the new "
                + "one ('ww auth renew --clients --key NEW'), then end the old one: 'ww auth revoke OLD-ID --key NEW'."
        )
        {
            next,
            key,
            type,
        };
        var connect = ConnectOptions.AddTo(command);
        var result = ResultLine.ByFlag(command);
        var change = new ChangeOptions(command, result);
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                using var authority = IdentityFile.Load(parsed.GetValue(key)!);
                using var successor =
                    change.IsDry(parsed) && !File.Exists(parsed.GetValue(next))
                        ? PeerKey.Create(parsed.GetValue(type))
                        : IdentityFile.LoadOrCreate(parsed.GetValue(next)!, parsed.GetValue(type));
                var connector = connect.Read(parsed);
                await using var client = await connector.ConnectAsync(cancellationToken).ConfigureAwait(false);
                var succession = MembershipCertificate.Succeed(authority, connector.Namespace, successor);
                if (!await change.ShowAsync(parsed, client.Session.DryRun.RevokeAsync(succession, cancellationToken)))
                {
                    return ExitCode.Success;
                }

                await client.Session.Members.RevokeAsync(succession, cancellationToken);
                var last = new AuthorityLedger(parsed.GetValue(key)!);
                new AuthorityLedger(parsed.GetValue(next)!).Inherit(last);
                last.Replace(authority.Peer);
                result.Print(parsed, new { peer = successor.Peer.ToString() }, successor.Peer.ToString());
                return ExitCode.Success;
            }
        );
        return command;
    }

    private static Command List()
    {
        var key = Key();
        var command = new Command("list", "List the certificates that a key has signed: peer id, state, expiry, roles.") { key };
        var result = ResultLine.ByFlag(command);
        command.SetAction(parsed =>
        {
            var file = parsed.GetValue(key)!;
            var ledger = new AuthorityLedger(file);
            ledger.WarnIfReplaced();
            var entries = ledger.Read(TimeProvider.System.GetUtcNow()).ToList();
            if (entries.Count == 0 && !File.Exists(file))
            {
                throw new CommandException($"there is no {file}; only an authority's key has a list, and a secret has none");
            }

            foreach (var entry in entries)
            {
                var end = entry.End.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);
                var fields = new
                {
                    peer = entry.Peer,
                    state = entry.State,
                    expires = entry.End,
                    roles = entry.Roles.Split(',', StringSplitOptions.RemoveEmptyEntries),
                };
                result.Print(parsed, fields, $"{entry.Peer}  {entry.State, -7}  {end}  {entry.Roles}");
            }

            return ExitCode.Success;
        });
        return command;
    }
}
