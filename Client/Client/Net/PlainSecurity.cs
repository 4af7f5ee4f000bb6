using System.Net;
using System.Net.Sockets;
using Wetware.Core;
using Wetware.Rpc.Transport;

namespace Wetware.Client.Net;

/// <summary>
/// No security: connections without encryption, for networks that are protected in another way. The identity of peers is not proved.
/// </summary>
internal sealed class PlainSecurity : IConnectionSecurity
{
    private readonly ReceiveThreads _threads = new();

    public async Task<PeerConnection> ConnectAsync(EndPoint endPoint, PeerId expected, CancellationToken cancellationToken) =>
        Over(await Transports.DialAsync(endPoint, cancellationToken).ConfigureAwait(false));

    public Task<PeerConnection> ConnectAsync(Stream stream, string name, PeerId expected, CancellationToken cancellationToken) =>
        Task.FromResult(new PeerConnection(Transports.FromStream(stream, name), PeerId.None, ChannelBinding.None));

    public Task<PeerConnection> AcceptAsync(Socket socket, CancellationToken cancellationToken) => Task.FromResult(Over(socket));

    public void Dispose() { }

    private PeerConnection Over(Socket socket) => new(Transports.FromSocket(socket, _threads), PeerId.None, ChannelBinding.None);
}
