using Wetware.Cli.Access;
using Wetware.Cli.Tests.Programs;
using Wetware.Client.Identity;
using Wetware.Core;
using Wetware.Core.Identity;

namespace Wetware.Cli.Tests.Security;

/// <summary>The work of an operator with <c>ww auth</c>: a closed cluster, a client with a certificate, and its revocation.</summary>
[Long]
public sealed class AuthTests : IDisposable
{
    private readonly Folder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_cluster_of_those_with_certificates()
    {
        var key = _folder.File("authority.pem");
        var authority = Assert.Single((await Ww.RunAsync("auth", "init", "--key", key)).Succeeded().OutputLines);
        using var node = new WwNode("a", _folder.FullPath);
        await IssueAsync(key, Path.Combine(node.Data, "identity.pem"), "node");
        var alice = _folder.File("alice.pem");
        var peer = await IssueAsync(key, alice, "client");
        await node.StartAsync(null, "--authority", authority);

        string[] join = ["--join", node.Address, "--timeout", "30"];
        (await Ww.RunAsync(["ls", .. join])).Refused(3, "it may not let peer");
        (await Ww.RunAsync(["ls", .. join, "--join", "127.0.0.1:1"])).Refused(3, "it may not let peer");
        Assert.Single((await Ww.RunAsync(["ls", .. join, "--identity", alice])).Succeeded().OutputLines);

        var admin = _folder.File("admin.pem");
        await IssueAsync(key, admin, "client");
        string[] operate = ["--key", key, "--identity", admin, .. join];
        var next = _folder.File("next.pem");
        (await Ww.RunAsync(["auth", "revoke", node.Peer, .. operate])).Refused(1, "would lose its majority", "--force");
        (await Ww.RunAsync(["auth", "rotate", next, "--dry-run", .. operate])).Succeeded();
        Assert.False(File.Exists(next));
        var effects = (await Ww.RunAsync(["auth", "revoke", peer, "--dry-run", .. operate])).Succeeded().OutputLines;
        Assert.Equal([$"info: peer {peer} loses all access for good", "nothing was changed"], effects);
        (await Ww.RunAsync(["ls", .. join, "--identity", alice])).Succeeded();
        Assert.Empty((await Ww.RunAsync(["auth", "revoke", peer, .. operate])).Succeeded().Error);
        (await Ww.RunAsync(["ls", .. join, "--identity", alice])).Refused(3, "it may not let peer");
        var listed = (await Ww.RunAsync("auth", "list", "--key", key)).Succeeded().OutputLines;
        Assert.Equal(3, listed.Count);
        Assert.StartsWith($"{peer}  revoked", listed[1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task One_command_renews_a_running_node_and_signs_for_no_peer_that_the_authority_does_not_know()
    {
        var (key, next, admin) = (_folder.File("authority.pem"), _folder.File("next.pem"), _folder.File("admin.pem"));
        var authority = Assert.Single((await Ww.RunAsync("auth", "init", "--key", key)).Succeeded().OutputLines);
        using var node = new WwNode("a", _folder.FullPath);
        var identity = Path.Combine(node.Data, "identity.pem");
        (await Ww.RunAsync("auth", "issue", identity, "--key", key, "--role", "node", "--days", "1")).Succeeded();
        var operatorId = await IssueAsync(key, admin, "admin");

        // A copy of the authority's key file has its own ledger of issued certificates, so the original's ledger lacks this one.
        File.Copy(key, _folder.File("copy.pem"));
        var unrecorded = await IssueAsync(_folder.File("copy.pem"), _folder.File("other.pem"), "admin");
        await node.StartAsync(null, "--authority", authority);
        string[] join = ["--join", node.Address, "--timeout", "30"];
        var status = (await Ww.RunAsync(["status", .. join, "--identity", _folder.File("other.pem")])).Succeeded().OutputLines;
        Assert.Contains(status, static line => line.Contains("run 'ww auth renew'", StringComparison.Ordinal));

        var before = IdentityFile.ReadCertificate(identity);
        Assert.Matches(
            "  renewed  .*  node$",
            Assert.Single((await Ww.RunAsync(["auth", "renew", "--key", key, .. join])).Succeeded().OutputLines)
        );
        Assert.NotEqual(before, IdentityFile.ReadCertificate(identity));

        (await Ww.RunAsync(["auth", "rotate", next, "--key", key, "--identity", admin, .. join])).Succeeded();
        var renewed = await Ww.RunAsync(["auth", "renew", "--clients", "--key", next, .. join]);
        Assert.Equal(1, renewed.Code);
        Assert.Contains(renewed.OutputLines, line => line.StartsWith($"{operatorId}  renewed", StringComparison.Ordinal));
        Assert.Contains(renewed.OutputLines, line => line.StartsWith($"{unrecorded}  failed", StringComparison.Ordinal));
        (await Ww.RunAsync(["auth", "renew", NodeName.Of(PeerId.Parse(node.Peer)), "--key", next, .. join])).Succeeded();

        // The operator forgets --key.
        var ledger = new AuthorityLedger(key);
        var recorded = ledger.Read(DateTimeOffset.UtcNow).ToList();
        (await Ww.RunAsync(["auth", "renew", "--days", "500", "--key", key, .. join])).Complained(1, "was replaced");
        Assert.Equal(recorded, ledger.Read(DateTimeOffset.UtcNow));
        (await Ww.RunAsync(["auth", "revoke", authority, "--key", next, "--identity", admin, .. join])).Succeeded();
        Assert.All(ledger.Read(DateTimeOffset.UtcNow), static entry => Assert.Equal("revoked", entry.State));
        Assert.Contains(
            "was revoked",
            (await Ww.RunAsync("auth", "issue", _folder.File("late.pem"), "--key", key, "--role", "shop")).Error,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task A_certificate_of_another_namespace_is_named_as_such()
    {
        var key = _folder.File("authority.pem");
        var authority = Assert.Single((await Ww.RunAsync("auth", "init", "--key", key)).Succeeded().OutputLines);
        using var node = new WwNode("a", _folder.FullPath);
        var (identity, alice, policy) = (Path.Combine(node.Data, "identity.pem"), _folder.File("alice.pem"), _folder.File("policy.toml"));
        (await Ww.RunAsync("auth", "issue", identity, "--key", key, "--role", "node", "--namespace", "lab")).Succeeded();
        (await Ww.RunAsync("auth", "issue", alice, "--key", key, "--role", "shop", "--namespace", "lab")).Succeeded();
        await File.WriteAllTextAsync(policy, "[anyone]");
        await node.StartAsync(null, "--authority", authority);

        (await Ww.RunAsync("policy", "check", policy, "--as", alice)).Refused(1, "is not for namespace 'ww'");
        (await Ww.RunAsync("ls", "--join", node.Address, "--timeout", "30", "--identity", alice)).Refused(3, "is not for namespace 'ww'");
        string[] lines = ["identity.cert is not for namespace", "is not for this peer in namespace"];
        await Patience.Until(() => Task.FromResult(node.Log.ToString()), log => lines.All(log.Contains), "both warnings");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_node_with_an_authority_warns_unless_it_has_a_certificate(bool isIssued)
    {
        var key = _folder.File("authority.pem");
        var authority = Assert.Single((await Ww.RunAsync("auth", "init", "--key", key)).Succeeded().OutputLines);
        using var node = new WwNode("a", _folder.FullPath);
        if (isIssued)
        {
            await IssueAsync(key, Path.Combine(node.Data, "identity.pem"), "node");
        }

        await node.StartAsync(null, "--authority", authority);

        await Patience.Until(
            () => Task.FromResult(node.Log.ToString()),
            static log => log.Contains("started: node", StringComparison.Ordinal),
            "the start"
        );
        Assert.Equal(!isIssued, node.Log.ToString().Contains("this node lacks a certificate", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_node_on_a_public_address_needs_an_access_policy()
    {
        string[] check = ["config", "check", "--listen", "/ip4/0.0.0.0/tcp/0", "--data", _folder.File("b")];
        (await Ww.RunAsync(check)).Refused(2, "/ip4/0.0.0.0/tcp/0", "--authority", "--allow", "--open");
        Assert.False(Directory.Exists(_folder.File("b")));
    }

    [Fact]
    public async Task An_operator_checks_and_sets_a_policy()
    {
        var key = _folder.File("authority.pem");
        var authority = Assert.Single((await Ww.RunAsync("auth", "init", "--key", key)).Succeeded().OutputLines);
        var (alice, admin) = (_folder.File("alice.pem"), _folder.File("admin.pem"));
        var peer = await IssueAsync(key, alice, "shop");
        await IssueAsync(key, admin, "admin");
        var policy = _folder.File("policy.toml");
        await File.WriteAllTextAsync(policy, "\n");
        (await Ww.RunAsync("policy", "check", policy)).Refused(2, "policy.toml is empty");
        (await Ww.RunAsync("policy", "set", policy, "--open")).Refused(2, "policy.toml is empty");
        await File.WriteAllTextAsync(policy, "[role.shop]\nveiw = true");
        (await Ww.RunAsync("policy", "check", policy)).Refused(2, "policy.toml:2: unknown service 'veiw'; did you mean 'view'?");
        await File.WriteAllTextAsync(policy, "[role.shop]\nview = true\nqueues.publish = 'orders/*'");
        var told = (await Ww.RunAsync("policy", "check", policy, "--as", alice)).Succeeded().OutputLines;
        Assert.Equal([$"peer   {peer}", "roles  shop"], told.Take(2));
        Assert.Equal(["may    view", "       queues.publish=orders/*"], told.Skip(3));

        using var node = new WwNode("a", _folder.FullPath);
        await IssueAsync(key, Path.Combine(node.Data, "identity.pem"), "node");
        await node.StartAsync(null, "--authority", authority, "--policy", policy);
        string[] join = ["--join", node.Address, "--timeout", "30", "--identity", alice];
        Assert.Equal(told.Skip(4), (await Ww.RunAsync(["whoami", .. join])).Succeeded().OutputLines.Skip(7));
        (await Ww.RunAsync(["ps", .. join])).Refused(1, $"'processes' is not granted to peer {peer} by [role.shop] of ");
        (await Ww.RunAsync(["policy", "set", policy, .. join])).Refused(1, "'member-admin' is not granted");

        join[^1] = admin;
        (await Ww.RunAsync(["policy", "set", policy, .. join])).Succeeded();
        (await Ww.RunAsync(["policy", "clear", .. join])).Refused(1, "every client could read and change all data", "--open");
        (await Ww.RunAsync(["policy", "clear", "--open", .. join])).Succeeded();
    }

    [Fact]
    public async Task A_renewal_keeps_the_roles_and_a_doubtful_certificate_is_refused_or_explained()
    {
        var (key, next, alice) = (_folder.File("authority.pem"), _folder.File("next.pem"), _folder.File("alice.pem"));
        IdentityFile.LoadOrCreate(key).Dispose();
        IdentityFile.LoadOrCreate(next).Dispose();
        var peer = await IssueAsync(key, alice, "shop");
        var (ledger, successor) = (new AuthorityLedger(key), new AuthorityLedger(next));
        (await Ww.RunAsync("auth", "issue", alice, "--key", next)).Succeeded();
        Assert.Equal("shop", Assert.Single(successor.Read(DateTimeOffset.UtcNow)).Roles);

        File.Delete(Path.ChangeExtension(next, ".issued"));
        successor.Inherit(ledger);
        (await Ww.RunAsync("auth", "issue", peer, "--key", next)).Succeeded();
        Assert.Equal("shop", Assert.Single(successor.Read(DateTimeOffset.UtcNow)).Roles);

        var bytes = PeerId.Parse(peer).Bytes.ToArray();
        bytes[^1] ^= 1;
        bytes[^5] ^= 1;
        Assert.True(PeerId.TryFromBytes(bytes, out var twin));
        (await Ww.RunAsync("auth", "issue", twin.ToString(), "--key", next, "--role", "shop")).Refused(
            1,
            $"would share the account of {peer}"
        );
        (await Ww.RunAsync("config", "check", "--allow", peer, "--allow", twin.ToString())).Refused(2, "would share one account");

        string[] again = ["auth", "issue", alice, "--key", key, "--role"];
        (await Ww.RunAsync([.. again, "shop\tadmin"])).Refused(2, "repeat --role");
        (await Ww.RunAsync([.. again, new string('x', 2_000)])).Refused(2, "at most 16 roles and 1024 bytes");
        var shorter = await Ww.RunAsync([.. again, "shop", "--role", "admin", "--days", "1"]);
        Assert.Contains("ignore this one", shorter.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_mistyped_peer_id_is_a_usage_error_and_creates_no_key()
    {
        var (key, policy) = (_folder.File("authority.pem"), _folder.File("policy.toml"));
        var typo = Assert.Single((await Ww.RunAsync("auth", "init", "--key", key)).Succeeded().OutputLines)[..^1];
        foreach (var verb in (string[])["renew", "revoke", "issue"])
        {
            (await Ww.RunAsync("auth", verb, typo, "--key", key)).Refused(2, $"'{typo}' is", "a peer id");
        }

        await File.WriteAllTextAsync(policy, "[anyone]");
        (await Ww.RunAsync("policy", "check", policy, "--as", typo)).Refused(2, "is not a peer id");
    }

    [Fact]
    public async Task An_empty_path_of_a_policy_is_a_usage_error()
    {
        using var listed = PeerKey.Create();
        (await Ww.RunAsync("start", "--data", _folder.File("a"), "--allow", $"{listed.Peer}", "--policy", "")).Refused(
            2,
            "must not be empty"
        );
    }

    [Fact]
    public async Task The_markers_of_a_policy_or_a_configuration_are_advised_and_checked()
    {
        var file = _folder.File("file.toml");
        await File.WriteAllTextAsync(file, "[anyone]\n");
        Assert.Contains("'# wetware-begin'", (await Ww.RunAsync("policy", "check", file)).Succeeded().Error, StringComparison.Ordinal);
        await File.WriteAllTextAsync(file, "# wetware-begin\n[anyone]\n# wetware-end\n");
        Assert.Empty((await Ww.RunAsync("policy", "check", file)).Succeeded().Error);
        await File.WriteAllTextAsync(file, "# wetware-begin\n[anyone]\n");
        (await Ww.RunAsync("policy", "set", file, "--open")).Refused(2, "file.toml is cut off");
        await File.WriteAllTextAsync(file, "# wetware-begin\nnamespace = 'lab'\n");
        (await Ww.RunAsync("config", "check", "--config", file)).Refused(2, "file.toml is cut off");
    }

    [Fact]
    public async Task An_open_node_says_so_once()
    {
        using var node = new WwNode("a", _folder.FullPath);
        await node.StartAsync(null, "--open");
        Assert.Single(node.Log.ToString().Split('\n'), static line => line.Contains("this cluster is open", StringComparison.Ordinal));
    }

    private static async Task<string> IssueAsync(string key, string identity, string role) =>
        Assert.Single((await Ww.RunAsync("auth", "issue", identity, "--key", key, "--role", role)).Succeeded().OutputLines);
}
