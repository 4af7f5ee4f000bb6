using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Wetware.Cli.Tests.Programs;

namespace Wetware.Cli.Tests.Crashes;

[Long]
public sealed class SignalTests : IDisposable
{
    private readonly Folder _folder = new();

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_hangup_reloads_the_policy_and_the_certificate_of_the_http_port()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "needs signals");
        var (policy, pem) = (_folder.File("policy.toml"), _folder.File("https.pem"));
        await File.WriteAllTextAsync(policy, "[role.shop]\nview = true\n", Limit);
        WriteCertificate(pem);
        using var peer = Core.Identity.PeerKey.Create();
        using var node = new WwNode("a", _folder.FullPath);
        await node.StartAsync(
            null,
            "--allow",
            peer.Peer.ToString(),
            "--policy",
            policy,
            "--http",
            "https://127.0.0.1:0",
            "--http-certificate",
            pem
        );
        var renewed = WriteCertificate(pem);
        Signals.Send("HUP", node.ProcessId);
        await node.Log.FirstAsync(static line => line.Contains("the policy is now", StringComparison.Ordinal), "the reloaded policy");
        await Patience.Until(() => ServesAsync(node, renewed), static isServed => isServed, "the renewed certificate");

        await File.WriteAllTextAsync(pem, "damaged", Limit);
        Signals.Send("HUP", node.ProcessId);
        await node.Log.FirstAsync(static line => line.Contains("keeps its certificate", StringComparison.Ordinal), "the refusal");
        Assert.True(await ServesAsync(node, renewed));
        Assert.Equal(0, await node.StopAsync());
    }

    [Fact]
    public async Task A_node_whose_log_nobody_reads_serves_and_stops()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "fills a pipe of Linux");
        const string Stuck = "mkfifo \"$0\"; exec 2<>\"$0\"; dd if=/dev/zero of=\"$0\" bs=4096 oflag=nonblock 2>/dev/null; exec \"$@\"";
        using var node = new WwNode("a", _folder.FullPath) { Launcher = ["sh", "-c", Stuck, _folder.File("pipe")] };
        await node.StartAsync();
        await Patience.Until(node.StatusAsync, static status => status is { IsReady: true }, "a ready node");
        Assert.Equal(0, await node.StopAsync());
    }

    /// <returns>The certificate's thumbprint.</returns>
    private static string WriteCertificate(string file)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=localhost", key, HashAlgorithmName.SHA256);
        using var certificate = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        File.WriteAllText(file, certificate.ExportCertificatePem() + "\n" + key.ExportPkcs8PrivateKeyPem());
        return certificate.Thumbprint;
    }

    private static async Task<bool> ServesAsync(WwNode node, string thumbprint)
    {
        using var client = new TcpClient();
        await client.ConnectAsync("127.0.0.1", new Uri(node.Http!).Port, Limit);
        await using var tls = new SslStream(client.GetStream(), false, static (_, shown, _, _) => shown is not null);
        await tls.AuthenticateAsClientAsync(new SslClientAuthenticationOptions { TargetHost = "localhost" }, Limit);
        return tls.RemoteCertificate!.GetCertHashString() == thumbprint;
    }
}
