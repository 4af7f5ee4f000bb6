using System.Net;
using System.Net.Sockets;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Core.Multiformats;
using Wetware.Membership.Gossip;
using Wetware.Membership.Routing;

namespace Wetware.Host.Tests.Admission;

/// <summary>
/// An attacker with a new key that knows the address of a node and the name of its cluster. It uses the gossip protocol correctly: it
/// introduces itself over a connection if it gets one, and also by datagram.
/// </summary>
internal sealed class GossipStranger : IDisposable
{
    private readonly PeerKey _key = PeerKey.Create();
    private readonly Socket _socket = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
    private readonly GossipEndpoint _gossip;
    private readonly List<string> _heard = [];
    private readonly IConnectionSecurity _security;
    private readonly Dialer _dialer;
    private ulong _now;

    public GossipStranger(WetwareNode node)
    {
        _socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var address = Multiaddr.Parse($"/ip4/127.0.0.1/tcp/{((IPEndPoint)_socket.LocalEndPoint!).Port}");
        var identity = new GossipIdentity
        {
            Key = _key,
            Namespace = "ww",
            Server = new ServerId(7),
            Profile = Profile.Create(_key.Peer, "stranger", [], [address]),
            FirstSeq = 1,
        };
        _gossip = new GossipEndpoint(identity, GossipOptions.Default, seed: 1, now: 0);
        _gossip.AddSeed(node.Addresses[0]);
        _security = Dialer.NewSecurity(_key, "ww", isInsecure: false);
        _dialer = new Dialer(_key, "ww", _security, TimeSpan.FromSeconds(10)) { IsPeer = true };
    }

    public PeerId Peer => _key.Peer;

    /// <summary>The number of other peers that it knows.</summary>
    public int Knows => _gossip.Table.Snapshot().Count - 1;

    /// <summary>The received messages of topics.</summary>
    public IReadOnlyList<string> Heard => _heard;

    /// <summary>Takes part in the protocol for a number of gossip ticks, or until the condition holds.</summary>
    public async Task TakePartAsync(int ticks, Func<GossipStranger, bool>? until = null)
    {
        var buffer = new byte[65_536];
        for (var i = 0; i < ticks && until?.Invoke(this) != true; i++)
        {
            _now += (ulong)GossipOptions.Default.TickMs;
            _gossip.Tick(_now);
            await SendAsync();
            while (_socket.Poll(TimeSpan.FromMilliseconds(5), SelectMode.SelectRead))
            {
                _gossip.Receive(buffer.AsMemory(0, _socket.Receive(buffer)), _now);
                await SendAsync();
            }
        }
    }

    public async Task PublishAsync(string topic, string text)
    {
        _gossip.Publish(topic, System.Text.Encoding.UTF8.GetBytes(text), _now);
        await SendAsync();
    }

    public void Dispose()
    {
        _gossip.Dispose();
        _security.Dispose();
        _socket.Dispose();
        _key.Dispose();
    }

    private async Task SendAsync()
    {
        while (_gossip.TryTakeOutgoing(out var frame))
        {
            if ((frame.Address ?? frame.To?.Addresses[0]) is { } address && Endpoints.ToEndPoint(address) is IPEndPoint endPoint)
            {
                _socket.SendTo(frame.Bytes.Span, endPoint);
                if (frame.Address is not null)
                {
                    await IntroduceAsync(address, frame.Bytes.ToArray());
                }
            }
        }

        while (_gossip.TryTakeMessage(out var message))
        {
            _heard.Add(System.Text.Encoding.UTF8.GetString(message.Data.Span));
        }
    }

    private async Task IntroduceAsync(Multiaddr address, byte[] frame)
    {
        try
        {
            await using var node = await _dialer.DialAsync(address, PeerId.None, TestContext.Current.CancellationToken);
            await node.Gossip.DeliverAsync(frame);
        }
        catch (WetwareException)
        {
            // The node has refused the stranger's connection.
        }
    }
}
