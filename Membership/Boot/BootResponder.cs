using System.Diagnostics.CodeAnalysis;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Core.Multiformats;

namespace Wetware.Membership.Boot;

/// <summary>
/// Answers boot packets (peer discovery datagrams) for one node, without I/O. It ignores and counts its own packets, forged ones and those
/// of other namespaces (cluster names). It answers for a namespace only after a call of <c>Advertise</c>, and until the TTL of that call
/// ends. The rate of answers is limited, and a signed answer is reused until the addresses change.
/// </summary>
internal sealed class BootResponder : IDisposable
{
    /// <summary>The default TTL of an advertisement in milliseconds: two minutes, as in the Go implementation of Wetware.</summary>
    public const ulong AdvertiseMsDefault = 120_000;

    private const long AnswersPerSecond = 32;
    private const long AnswersBurst = 8;

    private readonly PeerKey _key;
    private readonly IAdmission _admission;
    private readonly BootCodec _codec = new();
    private readonly Dictionary<string, ulong> _advertised = [with(StringComparer.Ordinal)];
    private readonly Dictionary<string, byte[]> _sealed = [with(StringComparer.Ordinal)];
    private IReadOnlyList<Multiaddr> _addresses = [];
    private TokenBucket _limit;

    /// <summary>The node's membership certificate as the cached answers contain it. When it is replaced, they are discarded.</summary>
    private ReadOnlyMemory<byte> _certificate;

    /// <summary>Creates a responder without advertisements.</summary>
    /// <param name="key">The node's key, which signs the answers.</param>
    /// <param name="now">The present, in milliseconds.</param>
    /// <param name="admission">Decides which peers get an answer; null for all.</param>
    public BootResponder(PeerKey key, ulong now, IAdmission? admission = null)
    {
        _key = key;
        _admission = admission ?? IAdmission.Open;
        _limit = new TokenBucket(AnswersPerSecond, AnswersBurst, TimeSpan.FromMilliseconds((long)now));
    }

    /// <summary>Returns whether a peer is known to be in this node's cluster.</summary>
    public Func<PeerId, bool> IsMember { get; init; } = static _ => false;

    /// <summary>
    /// The number of packets that were rejected because they were invalid, or because their sender is not admitted to the cluster.
    /// </summary>
    public long Refused { get; private set; }

    /// <summary>
    /// The number of valid packets that were ignored: from this node, for a namespace that it does not advertise, or multicast surveys that
    /// do not ask this node.
    /// </summary>
    public long Ignored { get; private set; }

    /// <summary>The number of answers that were not sent because of the rate limit.</summary>
    public long Throttled { get; private set; }

    /// <summary>Sets the addresses of this node. Discards the cached answers, which contain the old addresses.</summary>
    public void SetAddresses(IReadOnlyList<Multiaddr> addresses)
    {
        _addresses = addresses;
        _sealed.Clear();
    }

    /// <summary>Answers boot requests and surveys for a namespace until the TTL ends.</summary>
    /// <returns>The TTL, in milliseconds.</returns>
    /// <exception cref="MembershipException">The node has no addresses, or advertises too many namespaces.</exception>
    public ulong Advertise(string ns, ulong now, ulong ttlMs = AdvertiseMsDefault)
    {
        if (_addresses.Count == 0)
        {
            throw new MembershipException("no listen addresses to advertise");
        }

        if (_advertised.Count >= Limits.NamespacesMax && !_advertised.ContainsKey(ns))
        {
            throw new MembershipException($"more than {Limits.NamespacesMax} namespaces are advertised");
        }

        _advertised[ns] = now + ttlMs;
        return ttlMs;
    }

    /// <summary>
    /// Handles a datagram. Returns where to send <paramref name="answer"/>. <paramref name="packet"/> is the decoded datagram; null unless
    /// it is valid and from another node.
    /// </summary>
    public BootSend Receive(ReadOnlySpan<byte> datagram, ulong now, out BootPacket? packet, out byte[]? answer)
    {
        answer = null;
        if (!_codec.TryOpen(datagram, out packet, out _))
        {
            Refused++;
            return BootSend.Nothing;
        }

        if (packet.Peer == _key.Peer)
        {
            Ignored++;
            packet = null;
            return BootSend.Nothing;
        }

        if (packet.Kind == BootPacketKind.Response)
        {
            return BootSend.Nothing;
        }

        var asked = packet.Kind == BootPacketKind.Request || SurveyRule.Answers(_key.Peer, packet.Peer, packet.Distance);
        if (!asked || (packet.Distance == SurveyRule.OtherClusters && IsMember(packet.Peer)) || !IsAdvertised(packet.Namespace, now))
        {
            Ignored++;
            return BootSend.Nothing;
        }

        if (_admission.Refuse(packet.Peer, packet.Certificate.Span, asNode: false) is not null)
        {
            Refused++;
            return BootSend.Nothing;
        }

        if (!_limit.TryTake(1, TimeSpan.FromMilliseconds((long)now)))
        {
            Throttled++;
            return BootSend.Nothing;
        }

        answer = Answer(packet.Namespace);
        return packet.Kind == BootPacketKind.Survey ? BootSend.ToGroup : BootSend.ToSender;
    }

    /// <summary>Returns a signed request or survey, ready to send as a datagram.</summary>
    public byte[] Ask(BootPacketKind kind, string ns, byte distance) =>
        _codec.Seal(_key, new BootPacket(kind, ns, _key.Peer, distance, []));

    /// <summary>
    /// The addresses of a response that have known protocols, each with the signer's peer id at the end. Empty if the response is for
    /// another namespace.
    /// </summary>
    public static IEnumerable<Multiaddr> Addresses([NotNull] BootPacket response, string ns)
    {
        if (response.Kind != BootPacketKind.Response || response.Namespace != ns)
        {
            yield break;
        }

        foreach (var bytes in response.Addresses)
        {
            if (!Multiaddr.TryFromBytes(bytes.Span, out var address))
            {
                continue;
            }

            if (address.Peer.IsNone)
            {
                // In text, a Unix path extends to the end of the address, so no peer id can follow it.
                yield return address.TryFind(MultiaddrProtocol.Unix, out _)
                    ? address
                    : address.Append(Multiaddr.Parse("/p2p/" + response.Peer));
            }
            else if (address.Peer == response.Peer)
            {
                yield return address;
            }
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _codec.Dispose();

    private bool IsAdvertised(string ns, ulong now)
    {
        if (!_advertised.TryGetValue(ns, out var until))
        {
            return false;
        }

        if (now < until)
        {
            return true;
        }

        _advertised.Remove(ns);
        _sealed.Remove(ns);
        return false;
    }

    private byte[] Answer(string ns)
    {
        if (!_certificate.Equals(_key.Certificate))
        {
            _certificate = _key.Certificate;
            _sealed.Clear();
        }

        if (!_sealed.TryGetValue(ns, out var answer))
        {
            var addresses = new ReadOnlyMemory<byte>[Math.Min(_addresses.Count, Limits.AddressesMax)];
            for (var i = 0; i < addresses.Length; i++)
            {
                addresses[i] = _addresses[i].Bytes.ToArray();
            }

            answer = _codec.Seal(_key, new BootPacket(BootPacketKind.Response, ns, _key.Peer, 0, addresses));
            _sealed[ns] = answer;
        }

        return answer;
    }
}
