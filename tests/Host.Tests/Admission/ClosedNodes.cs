using Wetware.Client;
using Wetware.Client.Identity;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Protocol.Routing;
using Wetware.Testing;

namespace Wetware.Host.Tests.Admission;

/// <summary>Issues certificates for a <see cref="TestCluster"/>, and starts nodes and clients with them.</summary>
internal static class ClosedNodes
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(60);

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    extension(TestCluster cluster)
    {
        /// <summary>The key that signs certificates. It is stored in the cluster's folder at its first use.</summary>
        public PeerKey Authority => IdentityFile.LoadOrCreate(Path.Combine(cluster.Folder, "cluster-authority.pem"));
    }

    /// <summary>Makes a key and its certificate, as 'ww auth issue' does.</summary>
    public static (string File, PeerId Peer) Identity(this TestCluster cluster, string name, params string[] roles) =>
        cluster.Identity(name, KeyKind.Ecdsa, cluster.Authority, roles);

    /// <summary>Makes a key if it does not exist, and a certificate of any authority.</summary>
    public static (string File, PeerId Peer) Identity(
        this TestCluster cluster,
        string name,
        KeyKind kind,
        PeerKey authority,
        params string[] roles
    )
    {
        var folder = Directory.CreateDirectory(Path.Combine(cluster.Folder, name)).FullName;
        var file = Path.Combine(folder, "identity.pem");
        using var key = IdentityFile.LoadOrCreate(file, kind);
        var certificate = MembershipCertificate.Issue(authority, "ww", key.Peer, DateTimeOffset.UtcNow.AddDays(1), roles);
        File.WriteAllText(IdentityFile.CertificateOf(file), Convert.ToBase64String(certificate));
        return (file, key.Peer);
    }

    public static Task<WetwareNode> StartClosedAsync(this TestCluster cluster, string name, params WetwareNode[] join) =>
        cluster.StartClosedAsync(name, policy: null, cluster.Authority, join);

    /// <summary>Starts a node that trusts an authority, by default the cluster's. A new folder gets a certificate first.</summary>
    public static async Task<WetwareNode> StartClosedAsync(
        this TestCluster cluster,
        string name,
        string? policy,
        PeerKey? authority = null,
        params WetwareNode[] join
    )
    {
        authority ??= cluster.Authority;
        if (!Directory.Exists(Path.Combine(cluster.Folder, name)))
        {
            cluster.Identity(name, KeyKind.Ecdsa, authority, MembershipCertificate.NodeRole);
        }

        var options = cluster.Common with
        {
            DataFolder = Path.Combine(cluster.Folder, name),
            Authority = authority.Peer.ToString(),
            Join = [.. join.Select(static node => node.Addresses[0].ToString())],
            JoinTimeout = TimeSpan.FromSeconds(20),
            PolicyFile = policy,
            // Every cluster mixes the cryptography providers, unless WW_CRYPTO forces the managed one.
            Crypto = join.Length > 0 ? CryptoProvider.Managed : cluster.Common.Crypto,
        };
        var started = await WetwareNode.StartAsync(options, cancellationToken: Limit);
        cluster.Add(started);
        return started;
    }

    public static Task<WetwareClient> ConnectAsync(WetwareNode node, string? identity) =>
        WetwareClient.ConnectAsync(
            [node.Addresses[0].ToString()],
            WetwareClientOptions.Default with
            {
                IdentityFile = identity,
                OutageMax = TimeSpan.FromSeconds(5),
            },
            Limit
        );

    public static async Task UntilAsync(WetwareNode node, int members)
    {
        while (true)
        {
            var changed = node.MembersChanged;
            if ((await node.Session.QueryAsync(Query.All, Limit).ToListAsync(Limit)).Count == members)
            {
                return;
            }

            await changed.WaitAsync(s_patience, Limit);
        }
    }

    /// <summary>Repeats a call until it fails, and returns the failure.</summary>
    public static async Task<WetwareException> EndAsync(Func<CancellationToken, Task> call)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(Limit);
        limit.CancelAfter(s_patience);
        return await Assert.ThrowsAnyAsync<WetwareException>(async () =>
        {
            while (true)
            {
                await call(limit.Token);
            }
        });
    }

    /// <summary>
    /// Waits until a node refuses a revoked client. The end of a client's connection does not show that this node knows of the revocation.
    /// </summary>
    public static Task UntilRefusedAsync(Func<Task<WetwareClient>> connect) =>
        Eventually.TrueAsync(async () =>
            await Record.ExceptionAsync(async () => await (await connect()).DisposeAsync()) is WetwareException
        );
}
