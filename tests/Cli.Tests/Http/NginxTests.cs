using System.Net;
using System.Net.ServerSentEvents;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Wetware.Cli.Tests.Programs;
using Wetware.Core.Identity;
using Wetware.Fuzz.Processes;
using Wetware.Host.Sessions;
using Wetware.Testing;
using Wetware.Tooling.Processes;

namespace Wetware.Cli.Tests.Http;

/// <summary>The example of the manual, in front of a closed cluster. Two of its three servers are down.</summary>
[Long]
public sealed class NginxTests
{
    private const string Nginx = "/usr/sbin/nginx";

    [Fact]
    public async Task The_example_passes_names_large_bodies_and_streams_and_nothing_without_a_token()
    {
        var example = await File.ReadAllTextAsync(Path.Combine(Conformance.Root, "deploy", "nginx", "wetware.conf"));
        Assert.Contains(
            example,
            await File.ReadAllTextAsync(Path.Combine(Conformance.Root, "docs", "guides", "http-api.md")),
            StringComparison.Ordinal
        );
        Assert.SkipUnless(File.Exists(Nginx), "nginx is not installed");
        using var folder = new Folder();
        using var user = PeerKey.Create();
        using var node = new WwNode("a", folder.FullPath);
        await node.StartAsync(null, "--http", "http://127.0.0.1:0", "--allow", $"{user.Peer}");
        var (port, thumbprint) = (Ports.Take(), WriteCertificate(folder));
        using var nginx = Start(example, folder, port, new Uri(node.Http!).Authority);
        using var handler = new SocketsHttpHandler { UseProxy = false };
        handler.SslOptions.RemoteCertificateValidationCallback = (_, certificate, _, _) => certificate?.GetCertHashString() == thumbprint;
        using var http = new HttpClient(handler) { BaseAddress = new($"https://127.0.0.1:{port}"), Timeout = Patience.Limit };
        await Patience.Until(() => ServedNode.SendAsync(node, "GET /readyz"), static answer => answer.IsSuccessStatusCode, "readiness");
        await Eventually.TrueAsync(() => File.Exists(folder.File("pid")), nginx.Error.ToString);
        Assert.Equal(HttpStatusCode.Unauthorized, (await http.GetAsync("/v1/keys")).StatusCode);
        Assert.Equal(HttpStatusCode.NotFound, (await http.GetAsync("/metrics")).StatusCode);

        http.DefaultRequestHeaders.Authorization = new("Bearer", LoginToken.Sign(user, "ww", DateTimeOffset.UtcNow.AddDays(1)));
        (await http.PutAsync("/v1/queues/a%2Fb", null)).EnsureSuccessStatusCode();
        (await http.PostAsync("/v1/queues/a%2Fb/messages", new ByteArrayContent(new byte[8 << 20]))).EnsureSuccessStatusCode();
        Assert.Equal("reset", await FirstEventAsync());
        node.Kill();
        Assert.Equal("problem", await FirstEventAsync());

        async Task<string> FirstEventAsync() =>
            (
                await Patience.For(
                    SseParser.Create(await http.GetStreamAsync("/v1/watch/keys")).EnumerateAsync().FirstAsync().AsTask(),
                    "an event"
                )
            ).EventType;
    }

    private static string WriteCertificate(Folder folder)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest("CN=proxy", key, HashAlgorithmName.SHA256).CreateSelfSigned(
            DateTimeOffset.UtcNow.AddDays(-1),
            DateTimeOffset.UtcNow.AddDays(1)
        );
        File.WriteAllText(folder.File("wetware.crt"), certificate.ExportCertificatePem());
        File.WriteAllText(folder.File("wetware.key"), key.ExportPkcs8PrivateKeyPem());
        return certificate.GetCertHashString();
    }

    private static WwWatch Start(string example, Folder folder, int port, string node)
    {
        var local = new System.Text.StringBuilder(example)
            .Replace("10.0.0.1:8823", $"127.0.0.1:{Ports.Take()}")
            .Replace("10.0.0.2:8823", node)
            .Replace("10.0.0.3:8823", $"127.0.0.1:{Ports.Take()}")
            .Replace("listen 443", $"listen 127.0.0.1:{port}")
            .Replace("/etc/nginx", folder.FullPath)
            .ToString();
        Assert.DoesNotContain("10.0.0.", local, StringComparison.Ordinal);
        var temporary = string.Concat("client_body proxy fastcgi uwsgi scgi".Split(' ').Select(static kind => $"{kind}_temp_path {kind};"));
        File.WriteAllText(
            folder.File("nginx.conf"),
            $"daemon off; master_process off; pid pid; events {{}} http {{ access_log off; {temporary} {local} }}"
        );
        return new(ChildProcess.Describe(Nginx, ["-p", folder.FullPath, "-e", "stderr", "-c", "nginx.conf"]));
    }
}
