using System.Text;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Wetware.Client;
using Wetware.Client.Identity;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Host.Backup;
using Wetware.Host.Sessions;
using Wetware.Protocol.Health;
using Wetware.Testing;

namespace Wetware.Host.Tests.Admission;

/// <summary>Clusters that a secret closes: a given one, or the automatic one of their user.</summary>
[Simulated]
public sealed class SecretTests : IAsyncDisposable
{
    private const string Old = "0123456789abcdefghijklmnopqrstuv";
    private const string New = "vutsrqponmlkjihgfedcba9876543210";

    private static readonly WetwareClientOptions s_stranger = new() { IsIsolated = true };

    private readonly TestCluster _cluster = new();
    private readonly Warnings _log = new();

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task A_default_node_admits_the_clients_of_its_user_and_nobody_else()
    {
        await using var node = await StartAsync(Default(0));
        await using var owner = await ConnectAsync(node, WetwareClientOptions.Default);
        await owner.Session.Keys.PutAsync("k", "1"u8.ToArray(), default, Limit);
        Assert.Equal(("the cluster's secret", null), (owner.Session.Account.Rule, owner.Session.Account.End));

        await RefusedAsync(ConnectAsync(node, s_stranger), "it needs a secret, and none was given");
        await RefusedAsync(ConnectAsync(node, new() { Secret = Old }), "it has another secret than the secret of Secret");
        await LogsAsync("it has no secret, and this node needs");
        await LogsAsync("it has another secret than this node");
        Assert.Equal("*\n", await File.ReadAllTextAsync(Path.Combine(_cluster.Data(0), ".gitignore"), Limit));
    }

    [Theory]
    [NeedsVirtualTime]
    [InlineData(null, 0)]
    [InlineData(null, 30)]
    [InlineData(Old, 0)]
    [InlineData(Old, 30)]
    [Long]
    public async Task An_empty_node_at_a_voters_address_is_adopted_only_with_a_given_secret(string? secret, int foundAfterSeconds)
    {
        var plain = Default(0) with { Secret = secret };
        var first = await StartAsync(plain);
        await using var second = await StartAsync(Default(1) with { Secret = secret });
        await using var third = await StartAsync(Default(2) with { Secret = secret });
        await Eventually.TrueAsync(() => second.Groups[0].Voters.Length == 3);
        await second.Session.Keys.PutAsync("k", "1"u8.ToArray(), default, Limit);
        await first.DisposeAsync();
        Directory.Delete(_cluster.Data(0), recursive: true);

        plain = plain with { FoundAfter = TimeSpan.FromSeconds(foundAfterSeconds) };
        var empty = await WetwareNode.StartAsync(plain, _log, Limit);
        if (foundAfterSeconds == 0)
        {
            // It has founded an empty cluster, gives that up, and starts again. Without a wait, it could found yet another one.
            await RefusedAsync(empty.Completion, "the one of this node has no data");
            await empty.DisposeAsync();
            empty = await WetwareNode.StartAsync(plain with { FoundAfter = TimeSpan.FromSeconds(30) }, _log, Limit);
        }

        if (secret is null)
        {
            await Eventually.TrueAsync(() =>
                empty.Conditions.Any(static one => one.Message.Contains("start the node with --join", StringComparison.Ordinal))
            );
            await Task.Delay(TimeSpan.FromSeconds(20), Limit);
            Assert.Empty(empty.Groups[0].Voters);
            await empty.DisposeAsync();
            empty = await StartAsync(plain with { Join = [_cluster.Address(1)] });
        }

        await using (empty)
        {
            await Eventually.TrueAsync(() => empty.Groups is [{ IsReady: true, Voters.Length: 3 }, ..]);
            Assert.NotNull(await empty.Session.Keys.GetAsync("k", Limit));
        }
    }

    [Theory]
    [InlineData(null, "it needs a secret|it has no secret", "it has no secret")]
    [InlineData(New, "another secret", "another secret")]
    public async Task A_node_without_the_secret_does_not_join(string? secret, string cause, string logged)
    {
        await using var one = await StartAsync(Given(0, Old));
        var refusal = await Assert.ThrowsAnyAsync<WetwareException>(() =>
            StartAsync(Given(1, secret) with { JoinTimeout = TimeSpan.FromSeconds(5) })
        );
        Assert.Matches(cause, refusal.Message);
        Assert.Matches($"connection from .* refused: .*{logged}", string.Join('\n', _log.Lines));
        Assert.Equal((1, 0), (one.Groups[0].Voters.Length, one.Groups[0].Learners.Length));
        Assert.DoesNotMatch($"{Old}|{New}", string.Join('\n', _log.Lines.Append(refusal.Message)));
    }

    [Fact]
    public async Task On_a_network_a_node_starts_only_with_a_choice()
    {
        using var relay = PeerKey.Create();
        var listening = Default(0) with { Listen = ["0.0.0.0:0"] };
        WetwareOptions[] exposed =
        [
            listening,
            listening with
            {
                Insecure = true,
            },
            listening with
            {
                SessionPolicy = SessionPolicies.Deny,
            },
            Default(0) with
            {
                Advertise = [$"/dns4/relay.test/tcp/8822/p2p/{relay.Peer}/p2p-circuit"],
            },
        ];
        foreach (var options in exposed)
        {
            var refusal = await Assert.ThrowsAsync<WetwareOptionsException>(() => StartAsync(options));
            Assert.Matches("'ww auth secret ww.secret'.*'export WW_SECRET_FILE=", refusal.Message);
            Assert.False(Directory.Exists(options.DataFolder));
        }

        Assert.True(Mode(listening with { Secret = Old }).IsClosedByOption);
        Assert.True(Mode(listening with { Authority = $"{relay.Peer}" }).IsClosedByOption);
        Assert.True(Mode(listening with { Allow = [$"{relay.Peer}"] }).IsClosedByOption);
        Assert.True(Mode(listening with { Open = true, Secret = Old }) is { IsOpen: true, IsClosedByOption: false });
        Assert.True(Mode(Default(0)) is { IsOpen: false, IsClosedByOption: false });
        await RefusedAsync(StartAsync(Given(0, Old) with { Insecure = true }), "Insecure does not verify keys");
        await RefusedAsync(StartAsync(Given(0, Old) with { Authority = $"{relay.Peer}" }), "Authority cannot be combined");

        // A test can still replace the options of an application whose file exists only in production.
        var absent = Default(0) with { SecretFile = "absent" };
        absent.Validate();
        await RefusedAsync(StartAsync(absent), "absent does not exist");

        static Access.AccessMode Mode(WetwareOptions options)
        {
            var mode = new Access.AccessMode(options);
            mode.RequireProtection();
            return mode;
        }
    }

    [Fact]
    public void Printed_options_hide_the_secret()
    {
        string[] texts =
        [
            $"{new WetwareOptions { Secret = Old }}",
            $"{new RuntimeOptions { Secret = Old }}",
            $"{new WetwareClientOptions { Secret = Old }}",
        ];
        Assert.All(texts, static text => Assert.Contains("Secret = (hidden)", text, StringComparison.Ordinal));
        Assert.All(texts, static text => Assert.DoesNotContain(Old, text, StringComparison.Ordinal));
    }

    [Fact]
    [Long]
    public async Task Two_rolls_close_an_open_cluster_and_three_more_rotate_its_secret()
    {
        for (var index = 0; index < 3; index++)
        {
            _cluster[index] = await StartAsync(Given(index, null));
        }

        await Eventually.TrueAsync(() => _cluster.Nodes.All(static node => node.IsReady && node.Groups[0].Voters.Length == 3));
        var client = await ConnectAsync(_cluster[0], s_stranger);
        await RollAsync(0, Old, isOpen: true);
        await LacksAsync($"member {NodeName.Of(_cluster[2].Peer)}");
        await RollAsync(1, Old, isOpen: true);
        await RollAsync(2, Old, isOpen: true);
        await using (await ConnectAsync(_cluster[0], s_stranger))
        {
            await LacksAsync("without the secret: the client at 127.0.0.1:");
        }

        await LogsAsync("lacks the secret");
        await SwitchAsync(Old);
        await LacksAsync("present clients have the secret");

        await RollAllAsync(Old);
        await RefusedAsync(ConnectAsync(_cluster[0], s_stranger), "it needs a secret");
        await RollAllAsync($"{Old},{New}");
        await SwitchAsync(New);
        await RollAllAsync($"{New},{Old}");
        await (await ConnectAsync(_cluster[1], new() { Secret = Old })).DisposeAsync();
        await RollAllAsync(New);
        await RefusedAsync(ConnectAsync(_cluster[1], new() { Secret = Old }), "another secret");
        await client.DisposeAsync();

        async Task SwitchAsync(string secret)
        {
            await client.DisposeAsync();
            client = await ConnectAsync(_cluster[0], new() { Secret = secret });
        }

        async Task RollAllAsync(string secret)
        {
            for (var index = 0; index < 3; index++)
            {
                await RollAsync(index, secret, isOpen: false);
            }
        }

        async Task RollAsync(int index, string secret, bool isOpen)
        {
            await _cluster[index].DisposeAsync();
            await client.Session.Keys.PutAsync("k", "down"u8.ToArray(), default, Limit);
            _cluster[index] = await StartAsync(Given(index, secret) with { Open = isOpen });
            await Eventually.TrueAsync(() => _cluster.Nodes.All(static node => node.IsReady));
            await client.Session.Keys.PutAsync("k", "up"u8.ToArray(), default, Limit);
        }

        Task LacksAsync(string text) =>
            Eventually.TrueAsync(() =>
                _cluster[0]
                    .Conditions.Any(one => one.Kind == ConditionKind.OpenAccess && one.Message.Contains(text, StringComparison.Ordinal))
            );
    }

    [Fact]
    public async Task A_client_sends_nothing_to_a_node_that_does_not_prove_its_secret()
    {
        await using var open = await StartAsync(Given(0, null));
        await RefusedAsync(ConnectAsync(open, new() { Secret = Old }), "it does not have the secret of Secret");

        // With the automatic secret, a client accepts an open node, but not in the place of a closed one.
        await using var closed = await StartAsync(Default(1) with { Join = [] });
        await (await ConnectAsync(open, WetwareClientOptions.Default)).DisposeAsync();
        await using var client = await ConnectAsync(closed, WetwareClientOptions.Default);
        await RefusedAsync(client.Dialer.DialAsync(open.Addresses[0], PeerId.None, Limit), "is not a node of this client's cluster");
    }

    [Fact]
    [NeedsVirtualTime]
    public async Task Holders_share_idempotency_keys_and_leave_nothing_behind()
    {
        await using var node = await StartAsync(Given(0, Old));
        var admission = node.Running!.Layers.Access.Admission;
        await using var staying = await ConnectAsync(node, new() { Secret = Old });
        var (left, closed) = (PeerId.None, staying.Closed);
        for (var run = 0; run < 2; run++)
        {
            await using var client = await ConnectAsync(node, new() { Secret = Old });
            await (await client.Session.Queues.OpenAsync("q", default, Limit)).PublishAsync(
                new byte[1],
                new() { IdempotencyKey = "a" },
                Limit
            );
            left = client.Session.Account.Peer;
        }

        var queue = await node.Session.Queues.OpenAsync("q", default, Limit);
        await queue.PublishAsync(new byte[1], new() { IdempotencyKey = "a" }, Limit);
        Assert.Single(await queue.ScanAsync(cancellationToken: Limit).ToListAsync(Limit));
        Assert.Empty(admission.Certificates);
        Assert.Null(node.Consensus.Census.Own);

        Assert.NotNull(admission.CertificateOf(left));
        await Task.Delay(TimeSpan.FromMinutes(2), Limit);
        Assert.Null(admission.CertificateOf(left));
        Assert.NotNull(admission.CertificateOf(staying.Session.Account.Peer));
        Assert.False(closed.IsCompleted);
    }

    [Fact]
    public async Task An_issued_certificate_has_fewer_rights_and_stays_revoked_through_a_rotation()
    {
        using PeerKey old = SecretAuthority.KeyOf(ClusterSecret.Parse(Old, "test"), "ww"),
            next = SecretAuthority.KeyOf(ClusterSecret.Parse(New, "test"), "ww");
        var (file, peer) = _cluster.Identity("alice", KeyKind.Ecdsa, next, "shop");
        var alice = new WetwareClientOptions { IdentityFile = file, Secret = New };
        await using (var node = await StartAsync(Given(0, $"{Old},{New}")))
        {
            await node.Session.Members.SetPolicyAsync("[role.shop]\nview = true", Limit);
            await using (var client = await ConnectAsync(node, alice))
            {
                Assert.Equal(["view"], client.Session.Account.Grants);
            }

            await RefusedAsync(node.Session.Members.RevokeAsync(MembershipCertificate.Revoke(old, "ww", next.Peer), Limit), "has a secret");
            await node.Session.Members.RevokeAsync(MembershipCertificate.Revoke(old, "ww", peer), Limit);
            await Eventually.TrueAsync(() => File.Exists(Path.Combine(_cluster.Data(0), "revocations")));
        }

        await using var rotated = await StartAsync(Given(0, New));
        await Assert.ThrowsAnyAsync<WetwareException>(() => ConnectAsync(rotated, alice));
        await LogsAsync("its key was revoked");
    }

    [Fact]
    public async Task A_folder_and_its_backup_need_a_secret_but_not_the_same_one()
    {
        var backup = Path.Combine(_cluster.Folder, "backup");
        await using (var node = await StartAsync(Given(0, Old)))
        {
            await node.Session.Keys.PutAsync("k", "1"u8.ToArray(), default, Limit);
            using var taken = await node.Session.OpenBackupAsync(cancellationToken: Limit);
            await File.WriteAllBytesAsync(backup, await taken.ReadAsync(0, (int)taken.Bytes, Limit), Limit);
        }

        foreach (var file in Directory.GetFiles(_cluster.Folder, "*", SearchOption.AllDirectories))
        {
            Assert.Equal(-1, (await File.ReadAllBytesAsync(file, Limit)).AsSpan().IndexOf(Encoding.ASCII.GetBytes(Old)));
        }

        var restored = Given(1, null) with { Join = [] };
        Assert.Contains("a secret", Restorer.Run(backup, restored, progress: null).Advice, StringComparison.Ordinal);
        foreach (var open in (WetwareOptions[])[Given(0, null), restored])
        {
            await RefusedAsync(StartAsync(open), "closed cluster");
            await RefusedAsync(StartAsync(open with { IsIsolated = false, Insecure = true }), "closed cluster");
            foreach (var closed in (WetwareOptions[])[open with { Secret = New }, open with { IsIsolated = false }])
            {
                await using var node = await StartAsync(closed);
                Assert.NotNull(await node.Session.Keys.GetAsync("k", Limit));
            }
        }
    }

    [Fact]
    public async Task The_automatic_secret_does_not_stand_in_for_a_forgotten_allow_list()
    {
        await (await StartAsync(Default(0) with { Allow = [$"{_cluster.Authority.Peer}"] })).DisposeAsync();
        await RefusedAsync(StartAsync(Default(0)), "--drop-security authority");
        await (await StartAsync(Default(0) with { DropSecurity = ["authority"] })).DisposeAsync();
        await (await StartAsync(Default(0))).DisposeAsync();
    }

    [Fact]
    public async Task A_hosted_client_takes_the_secret_from_its_configuration()
    {
        await using var node = await StartAsync(Given(0, Old));
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(new());
        builder.Configuration.AddInMemoryCollection([new("Wetware:Join", $"{node.Addresses[0]}"), new("Wetware:Secret", Old)]);
        builder.AddWetwareClient();
        using var host = builder.Build();
        await host.StartAsync(Limit);
        await host.Services.GetRequiredService<WetwareSession>().Keys.PutAsync("k", "1"u8.ToArray(), default, Limit);
        Assert.NotNull(await node.Session.Keys.GetAsync("k", Limit));
        await host.StopAsync(Limit);
    }

    private static Task<WetwareClient> ConnectAsync(WetwareNode node, WetwareClientOptions options) =>
        WetwareClient.ConnectAsync([$"{node.Addresses[0]}"], options, Limit);

    private static async Task RefusedAsync(Task attempt, string cause) =>
        Assert.Contains(cause, (await Assert.ThrowsAnyAsync<WetwareException>(() => attempt)).Message, StringComparison.Ordinal);

    private WetwareOptions Default(int node) => _cluster.Options(node) with { IsIsolated = false };

    /// <summary>The options of a node with a secret; of an open one for null.</summary>
    private WetwareOptions Given(int node, string? secret) => _cluster.Options(node) with { Secret = secret };

    private async Task<WetwareNode> StartAsync(WetwareOptions options)
    {
        var node = await WetwareNode.StartAsync(options, _log, Limit);
        await node.WhenReadyAsync(Limit);
        return node;
    }

    private Task LogsAsync(string text) =>
        Eventually.TrueAsync(() => _log.Lines.Any(line => line.Contains(text, StringComparison.Ordinal)));
}
