using System.Net;
using System.Text;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Protocol.Wire;
using Wetware.Rpc;
using Wetware.Rpc.Transport;

namespace Wetware.Host.Tests.Sessions;

/// <summary>The Text fields with peer ids, as a client reads them that uses only the schemas.</summary>
public sealed class TextPeerIdTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ww-test-").FullName;

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task A_login_chooses_between_base58_and_raw_bytes()
    {
        var options = WetwareOptions.Default with { DataFolder = _folder, Insecure = true, Listen = ["/ip4/127.0.0.1/tcp/0"] };
        await using var node = await WetwareNode.StartAsync(options, cancellationToken: Limit);
        var port = int.Parse(node.Addresses[0].ToString().Split('/')[4], System.Globalization.CultureInfo.InvariantCulture);
        using var key = PeerKey.Create();
        foreach (var isText in (bool[])[false, true])
        {
            var transport = await Transports.ConnectAsync(new IPEndPoint(IPAddress.Loopback, port), Limit);
            await using var connection = RpcConnection.Start(transport, RpcOptions.Default);
            using var terminal = connection.Bootstrap<Terminal.Client>();
            using var signer = Signer.Client.Serve(new SignerServer(key, PeerId.None, options.Namespace, ChannelBinding.None));
            var login = terminal.LoginRequest();
            login.Params.SetAccount(signer);
            login.Params.TextPeerIds = isText;
            using var answer = login.Send(Limit);
            var session = (await answer).Session;
            var expected = isText ? Encoding.ASCII.GetBytes(node.Peer.ToString()) : node.Peer.Bytes.ToArray();
            Assert.Equal(expected, session.Local.Peer.Utf8.ToArray());

            using var reverse = session.View.Reverse(Limit);
            using var lookup = (await reverse).View.LookupRequest().Send(Limit);
            Assert.Equal(expected, (await lookup).Record.Peer.Utf8.ToArray());
        }
    }
}
