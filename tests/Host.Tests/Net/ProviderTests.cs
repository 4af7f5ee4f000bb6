using System.Security.Cryptography;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Host.Tests.Admission;
using Wetware.Testing;

namespace Wetware.Host.Tests.Net;

/// <summary>Each provider of keys is the oracle of the other. For their TLS, see <see cref="TlsTests"/>.</summary>
public sealed class ProviderTests
{
    private const CryptoProvider Native = CryptoProvider.System;
    private const CryptoProvider Managed = CryptoProvider.Managed;

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("", true, Native)]
    [InlineData("", false, Managed)]
    [InlineData("auto", false, Managed)]
    [InlineData("Managed", true, Managed)]
    [InlineData("system", false, Native)]
    public void The_variable_wins_over_the_platform(string variable, bool isLinux, CryptoProvider chosen) =>
        Assert.Equal(chosen, P256Provider.Choose(variable, isLinux));

    [Fact]
    public void An_unknown_provider_is_refused()
    {
        Assert.Throws<WetwareOptionsException>(() => P256Provider.Choose("openssl", isLinux: true));
        Assert.Throws<WetwareOptionsException>((WetwareOptions.Default with { Crypto = (CryptoProvider)7 }).Validate);
        Assert.Throws<WetwareOptionsException>((WetwareClientOptions.Default with { Crypto = (CryptoProvider)7 }).LoadKey);
    }

    [Theory]
    [InlineData(KeyKind.Ecdsa, Native, Managed)]
    [InlineData(KeyKind.Ecdsa, Managed, Native)]
    [InlineData(KeyKind.Ed25519, Native, Managed)]
    [InlineData(KeyKind.Ed25519, Managed, Native)]
    public void A_key_of_one_is_the_same_peer_with_the_other(KeyKind kind, CryptoProvider one, CryptoProvider other)
    {
        using var key = PeerKey.Create(kind, one);
        using var same = PeerKey.FromPem(key.ToPem(), default, other);
        Assert.Equal((key.Peer, key.ToPem(), other), (same.Peer, same.ToPem(), same.Provider));
        Assert.Equal(key.Exchange.ToArray(), same.Exchange.ToArray());
        Assert.True(key.Public.Verify("m"u8, key.Sign("m"u8), other));
        Assert.False(key.Public.Verify("n"u8, key.Sign("m"u8), other));

        using var session = new SessionKey(other);
        var secret = kind == KeyKind.Ecdsa ? session.Agree(key.Public, "p"u8) : session.Agree(key.Exchange.Span, "p"u8);
        Assert.NotNull(secret);
        Assert.Equal(secret, key.Agree(session.Public, "p"u8));
    }

    /// <summary>One number in 256 starts with a zero byte, which a provider must not drop.</summary>
    [Fact]
    public void Both_compute_the_same_points_and_secrets_from_short_numbers()
    {
        using var partner = P256Provider.For(Native).Import(SHA256.HashData("partner"u8));
        var (hasShortPoint, hasShortSecret) = (false, false);
        for (var number = 1; !hasShortPoint || !hasShortSecret; number++)
        {
            byte[] scalar = [.. new byte[30], (byte)(number >> 8), (byte)number];
            using var native = P256Provider.For(Native).Import(scalar);
            var secret = native.Agree(partner.Point)!;
            if (secret[0] == 0 || native.Point[0] == 0 || native.Point[32] == 0)
            {
                using var managed = P256Provider.For(Managed).Import(scalar);
                Assert.Equal(native.Point, managed.Point);
                Assert.Equal(secret, managed.Agree(partner.Point));
                Assert.Equal(scalar, managed.ExportScalar());
                (hasShortPoint, hasShortSecret) = (hasShortPoint || secret[0] != 0, hasShortSecret || secret[0] == 0);
            }
        }
    }

    [Theory]
    [InlineData(Native)]
    [InlineData(Managed)]
    public void A_point_off_the_curve_or_a_malformed_signature_throws_nothing(CryptoProvider kind)
    {
        var provider = P256Provider.For(kind);
        using var key = provider.Create();
        var signature = key.Sign("m"u8);
        byte[][] points = [new byte[64], [.. Enumerable.Repeat((byte)0xff, 64)], [.. key.Point[..^1], (byte)(key.Point[^1] ^ 1)]];
        Assert.All(points, point => Assert.Null(key.Agree(point)));
        Assert.All(points, point => Assert.False(provider.Verify(point, "m"u8, signature)));
        byte[][] signatures =
        [
            [],
            [0x30],
            [0x30, 0x80, 0, 0],
            [0x30, 6, 2, 1, 0, 2, 1, 0],
            signature[..^1],
            [.. signature, 0],
        ];
        Assert.All(signatures, bad => Assert.False(provider.Verify(key.Point, "m"u8, bad)));
        Assert.True(SystemP256.IsBadPoint(new PlatformNotSupportedException()));
    }

    [Theory]
    [InlineData(Native)]
    [InlineData(Managed)]
    public void Both_read_the_same_texts_of_keys(CryptoProvider kind)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var other = ECDsa.Create(ECCurve.NamedCurves.nistP384);
        foreach (
            var pem in new[] { key.ExportPkcs8PrivateKeyPem(), "a comment\r\n" + key.ExportECPrivateKeyPem().ReplaceLineEndings("\r\n") }
        )
        {
            using var read = PeerKey.FromPem(pem, default, kind);
            Assert.Equal(key.ExportSubjectPublicKeyInfo(), read.Public.Data.ToArray());
        }

        string[] refused =
        [
            "",
            PemEncoding.WriteString("PRIVATE KEY", [0x30, 0]),
            key.ExportSubjectPublicKeyInfoPem(),
            key.ExportEncryptedPkcs8PrivateKeyPem("x", new(PbeEncryptionAlgorithm.Aes128Cbc, HashAlgorithmName.SHA256, 1)),
            key.ExportPkcs8PrivateKeyPem() + "\n" + key.ExportPkcs8PrivateKeyPem(),
            other.ExportPkcs8PrivateKeyPem(),
        ];
        Assert.All(refused, pem => Assert.Throws<FormatException>(() => PeerKey.FromPem(pem, default, kind)));
    }

    [Theory]
    [InlineData(Managed, Managed)]
    [InlineData(Managed, Native)]
    [Long]
    public async Task A_closed_cluster_admits_replicates_gossips_and_revokes(CryptoProvider first, CryptoProvider second)
    {
        await using var cluster = new TestCluster();
        await using var one = await StartAsync("one", first);
        await using var two = await StartAsync("two", TlsTests.Supported(second), one);
        await ClosedNodes.UntilAsync(one, 2);
        await ClosedNodes.UntilAsync(two, 2);

        var (file, peer) = cluster.Identity("client", "admin");
        await using var writer = await ConnectAsync(two, file);
        await writer.Session.Keys.PutAsync("key", "value"u8.ToArray(), cancellationToken: Limit);
        await using var reader = await ConnectAsync(one, file);
        Assert.Equal("value"u8.ToArray(), (await reader.Session.Keys.GetAsync("key", cancellationToken: Limit))?.Value.ToArray());

        var stranger = await Assert.ThrowsAnyAsync<WetwareException>(() => ConnectAsync(one, null));
        Assert.Contains("it may not let peer", stranger.Message, StringComparison.Ordinal);
        var closed = writer.Closed;
        await one.Session.Members.RevokeAsync(MembershipCertificate.Revoke(cluster.Authority, "ww", peer), Limit);
        await closed.WaitAsync(TimeSpan.FromSeconds(60), Limit);
        await ClosedNodes.UntilRefusedAsync(() => ConnectAsync(two, file));

        Task<WetwareNode> StartAsync(string name, CryptoProvider provider, params WetwareNode[] join) =>
            WetwareNode.StartAsync(
                WetwareOptions.Default with
                {
                    DataFolder = Path.GetDirectoryName(cluster.Identity(name, MembershipCertificate.NodeRole).File)!,
                    Authority = cluster.Authority.Peer.ToString(),
                    Join = [.. join.Select(static node => node.Addresses[0].ToString())],
                    Crypto = provider,
                },
                cancellationToken: Limit
            );

        static Task<WetwareClient> ConnectAsync(WetwareNode node, string? identity) =>
            WetwareClient.ConnectAsync(
                [node.Addresses[0].ToString()],
                WetwareClientOptions.Default with
                {
                    IdentityFile = identity,
                    Crypto = Managed,
                },
                Limit
            );
    }
}
