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
    public async Task<PeerConnection> ConnectAsync(EndPoint endPoint, PeerId expected, CancellationToken cancellationToken) =>
        new(await Transports.ConnectAsync(endPoint, cancellationToken).ConfigureAwait(false), PeerId.None, ChannelBinding.None);

    public Task<PeerConnection> ConnectAsync(Stream stream, string name, PeerId expected, CancellationToken cancellationToken) =>
        Task.FromResult(new PeerConnection(Transports.FromStream(stream, name), PeerId.None, ChannelBinding.None));

    public Task<PeerConnection> AcceptAsync(Socket socket, CancellationToken cancellationToken) =>
        Task.FromResult(new PeerConnection(Transports.FromSocket(socket), PeerId.None, ChannelBinding.None));

    public void Dispose() { }
}
