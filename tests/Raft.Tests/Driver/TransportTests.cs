using System.IO.Pipelines;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Wetware.Raft.Driver;

namespace Wetware.Raft.Tests.Driver;

public class TransportTests
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("474554202F20485454502F312E310D0A", "does not speak the protocol")]
    [InlineData("57572D5241465403", "it runs a later release of Wetware, with version 3 of the protocol in place of 2")]
    [InlineData("57572D5241465402" + "FFFFFFFF", "a frame of 4294967295 bytes, and the limit is 4198400")]
    [InlineData("57572D5241465402" + "01000000" + "00000000" + "01", "does not match its checksum")]
    [InlineData("57572D5241465402" + "00000000" + "00000000", "too few bytes for its fields")]
    public async Task Malformed_input_closes_its_connection_with_a_reason_and_the_member_goes_on(string bytes, string reason)
    {
        await using var group = new RealGroup(1) { Configure = options => options with { Secret = null, Open = true } };
        await group.StartAllAsync();
        using var client = new TcpClient();
        await client.ConnectAsync(IPEndPoint.Parse(group.Addresses[0]), Stop);
        await client.GetStream().WriteAsync(Convert.FromHexString(bytes), Stop);
        await client.GetStream().CopyToAsync(Stream.Null, Stop);
        await group.ReportedAsync(reason);
        Assert.Equal(0, await group.SwapAsync(0, 1));
    }

    [Fact]
    public async Task Members_talk_over_pipes_of_their_user_and_open_new_ones_when_those_break()
    {
        await using var group = new RealGroup(3);
        using var broken = new CancellationTokenSource();
        var life = broken.Token;
        group.Configure = options =>
            options with
            {
                Address = $"name/{options.Address}",
                Members = [.. options.Members.Select(address => $"name/{address}")],
                Secret = null,
                Connect = ConnectAsync,
            };
        await group.StartAllAsync();
        Assert.Equal(0, await group.SwapAsync(1, 1, extraBytes: 1 << 20));
        life = CancellationToken.None;
        await broken.CancelAsync();
        for (var member = 0; member < 3; member++)
        {
            Assert.Equal(member + 1, await group.SwapAsync(member, member + 2));
        }

        Task<IDuplexPipe> ConnectAsync(string address, CancellationToken cancellationToken)
        {
            var (there, back) = (new Pipe(), new Pipe());
            var peer = group.Members[Array.IndexOf(group.Addresses, address["name/".Length..])] ?? throw new IOException("it is down");
            _ = peer.ServeAsync(new Duplex(there.Reader, back.Writer), life);
            return Task.FromResult<IDuplexPipe>(new Duplex(back.Reader, there.Writer));
        }
    }

    [Fact]
    public async Task The_guides_TLS_admits_members_with_the_certificate_and_no_others()
    {
        await using var group = new RealGroup(2, others: 1);
        using X509Certificate2 ours = NewCertificate(),
            theirs = NewCertificate();
        group.Configure = options => WithTls(options with { Secret = null }, ours);
        await group.StartAsync(0);
        await group.StartAsync(1);
        Assert.Equal(0, await group.SwapAsync(1, 1));

        group.Configure = options => WithTls(options with { Secret = null }, theirs);
        await group.StartAsync(2);
        var adding = group.Members[0].AddMemberAsync(group.Addresses[2], Stop);
        await group.ReportedAsync($"closed a connection with {group.Addresses[2]}");
        Assert.Empty(group.Members[2].Members);

        await group.Members[2].DisposeAsync();
        group.Configure = options => WithTls(options with { Secret = null }, ours);
        await group.StartAsync(2);
        await adding;
        Assert.Equal(1, await group.ReadAsync(2));
    }

    [Fact]
    public async Task An_address_in_another_spelling_is_reported()
    {
        await using var group = new RealGroup(1, others: 1);
        await group.StartAllAsync();
        var alias = group.Addresses[1].Replace("127.0.0.1", "localhost", StringComparison.Ordinal);
        var adding = group.Members[0].AddMemberAsync(alias, Stop);
        await group.ReportedAsync($"knows this member as {alias}");
        await group.Members[0].RemoveMemberAsync(alias, Stop);
        await Assert.ThrowsAsync<Core.WetwareException>(() => adding);
    }

    private static RaftMemberOptions WithTls(RaftMemberOptions options, X509Certificate2 certificate)
    {
        options = options with
        {
            Secure = async (stream, dialed, cancellation) =>
            {
                var tls = new SslStream(stream, false, (_, peer, _, _) =>
                    peer?.GetRawCertData().SequenceEqual(certificate.RawData) == true
                );
                await (
                    dialed is null
                        ? tls.AuthenticateAsServerAsync(certificate, clientCertificateRequired: true, checkCertificateRevocation: false)
                        : tls.AuthenticateAsClientAsync("raft", [certificate], checkCertificateRevocation: false)
                );
                return tls;
            },
        };
        return options;
    }

    private static X509Certificate2 NewCertificate()
    {
        using var key = RSA.Create(2048);
        var request = new CertificateRequest("CN=raft", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        using var made = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        return X509CertificateLoader.LoadPkcs12(made.Export(X509ContentType.Pfx), password: null);
    }

    private sealed record Duplex(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
