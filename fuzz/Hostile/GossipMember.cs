using System.Buffers;
using System.Net;
using System.Net.Sockets;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Core.Multiformats;
using Wetware.Membership.Gossip;
using Wetware.Membership.Gossip.Wire;
using Wetware.Membership.Routing;

namespace Wetware.Fuzz.Hostile;

/// <summary>A member with a valid key, as the node that it attacks sees it. It can also send any frames, and repeat its own.</summary>
internal sealed class GossipMember : IDisposable
{
    private const int KeptFrames = 500;
    private readonly string _address;
    private readonly IPEndPoint _node;
    private readonly PeerKey _key = PeerKey.Create();
    private readonly Socket _socket = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
    private readonly IConnectionSecurity _security;
    private readonly Dialer _dialer;
    private readonly FrameCodec _frames = new();
    private readonly ArrayBufferWriter<byte> _plain = new();
    private readonly ArrayBufferWriter<byte> _sealed = new();
    private readonly byte[] _buffer = new byte[65_536];
    private ulong _now;

    /// <param name="address">The node that it joins.</param>
    /// <param name="seed">Its server id, and the seed of its random choices.</param>
    /// <param name="labels">The labels in its record.</param>
    public GossipMember(string address, ulong seed, params string[] labels)
    {
        (_address, _node) = (address, RawPeer.EndPointOf(address));
        _socket.Bind(new IPEndPoint(IPAddress.Any, 0));
        var own = $"/ip4/127.0.0.1/tcp/{((IPEndPoint)_socket.LocalEndPoint!).Port}";
        var identity = new GossipIdentity
        {
            Key = _key,
            Namespace = RawPeer.Namespace,
            Server = new ServerId(seed),
            Profile = Profile.Create(_key.Peer, "liar", labels, [Multiaddr.Parse(own)]),
            FirstSeq = 1,
        };
        Endpoint = new GossipEndpoint(identity, GossipOptions.Default, seed, now: 0);
        Endpoint.AddSeed(Multiaddr.Parse(address));
        _security = Dialer.NewSecurity(_key, RawPeer.Namespace, isInsecure: false);
        _dialer = new Dialer(_key, RawPeer.Namespace, _security, TimeSpan.FromSeconds(10)) { IsPeer = true };
    }

    /// <summary>Its instance of the real gossip protocol.</summary>
    public GossipEndpoint Endpoint { get; }

    /// <summary>The frames that it has sent lately.</summary>
    public List<byte[]> Sent { get; } = [];

    /// <summary>The time on its clock in milliseconds.</summary>
    public ulong Now => _now;

    /// <summary>
    /// Does what a member does in one tick. Its clock advances by a whole tick on each call, however little real time has passed.
    /// </summary>
    public async Task TickAsync(CancellationToken end)
    {
        _now += (ulong)GossipOptions.Default.TickMs;
        Endpoint.Tick(_now);
        while (Endpoint.TryTakeOutgoing(out var frame))
        {
            var bytes = frame.Bytes.ToArray();
            Sent.Add(bytes);
            await SendAsync(bytes).ConfigureAwait(false);
            if (frame.Address is not null)
            {
                await IntroduceAsync(bytes, end).ConfigureAwait(false);
            }
        }

        while (_socket.Available > 0)
        {
            Endpoint.Receive(_buffer.AsMemory(0, _socket.Receive(_buffer)), _now);
        }

        Sent.RemoveRange(0, Math.Max(0, Sent.Count - KeptFrames));
    }

    /// <summary>The record of the attacked node; null if it has not arrived yet.</summary>
    public SignedRecord? FindTarget()
    {
        for (var i = 0; i < Endpoint.Node.Count; i++)
        {
            var member = Endpoint.Node.Member(i);
            foreach (var address in member.Record.Profile.Addresses)
            {
                if (Equals(Endpoints.ToEndPoint(address), _node))
                {
                    return member;
                }
            }
        }

        return null;
    }

    /// <summary>Seals a frame for the node, and sends it.</summary>
    public async Task SendAsync(SignedRecord to, Frame frame)
    {
        _plain.ResetWrittenCount();
        _sealed.ResetWrittenCount();
        _frames.Write(frame, _plain);
        if (Endpoint.Seal.TrySeal(to, introduces: false, _plain.WrittenSpan, _now, _sealed))
        {
            await SendAsync(_sealed.WrittenMemory).ConfigureAwait(false);
        }
    }

    public async Task SendAsync(ReadOnlyMemory<byte> bytes)
    {
        try
        {
            await _socket.SendToAsync(bytes, SocketFlags.None, _node).ConfigureAwait(false);
        }
        catch (SocketException)
        {
            // The datagram is lost.
        }
    }

    public void Dispose()
    {
        Endpoint.Dispose();
        _frames.Dispose();
        _security.Dispose();
        _socket.Dispose();
        _key.Dispose();
    }

    private async Task IntroduceAsync(byte[] frame, CancellationToken end)
    {
        try
        {
            var remote = await _dialer.DialAsync(Multiaddr.Parse(_address), PeerId.None, end).ConfigureAwait(false);
            await using var closing = remote.ConfigureAwait(false);
            await remote.Gossip.DeliverAsync(frame, end).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is WetwareException || RawPeer.IsLost(failure))
        {
            // The attacked node has refused the connection or the frame.
        }
    }
}
