using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Text;

namespace Wetware.Core.Identity;

/// <summary>
/// A statement of a cluster's authority (the key that acts as its certificate authority) that a peer belongs to the cluster until a date,
/// with its roles. On the wire, it is a signed envelope whose domain contains the cluster's name. Immutable.
/// </summary>
public sealed class MembershipCertificate
{
    /// <summary>The role of the cluster's nodes. A peer without this role is a client.</summary>
    public const string NodeRole = "node";

    /// <summary>The role of operators, who have all rights, whatever the access policy says.</summary>
    public const string AdminRole = "admin";

    /// <summary>
    /// The longest certificate in bytes. A certificate must fit into the record in which a node announces itself by gossip. Longer ones are
    /// rejected.
    /// </summary>
    public const int BytesMax = 1024;

    /// <summary>The maximum number of roles of a peer. <c>Issue</c> refuses more, and parsing ignores any further roles.</summary>
    public const int RolesMax = 16;

    private const int PeerField = 1;
    private const int EndField = 2;
    private const int RoleField = 3;
    private const string Domain = "ww-membership/";
    private const string RevocationDomain = "ww-revocation/";
    private const string SuccessionDomain = "ww-succession/";
    private const string InheritanceDomain = "ww-inheritance/";

    private MembershipCertificate(PeerId peer, DateTimeOffset end, IReadOnlyList<string> roles) => (Peer, End, Roles) = (peer, end, roles);

    /// <summary>The peer that the certificate is for.</summary>
    public PeerId Peer { get; }

    /// <summary>The end of its validity.</summary>
    public DateTimeOffset End { get; }

    /// <summary>The roles of the peer: <see cref="NodeRole"/>, or names to which the access policy grants rights.</summary>
    public IReadOnlyList<string> Roles { get; }

    /// <summary>The authority that signed it.</summary>
    public PeerId Issuer { get; private init; }

    /// <summary>The signed certificate, as the peer presents it.</summary>
    public ReadOnlyMemory<byte> Bytes { get; private init; }

    private static ReadOnlySpan<byte> PayloadType => [0x1f, 0x04];

    private static ReadOnlySpan<byte> RevocationType => [0x1f, 0x05];

    private static ReadOnlySpan<byte> SuccessionType => [0x1f, 0x06];

    /// <summary>Signs a certificate.</summary>
    /// <param name="authority">The private key of the cluster's authority.</param>
    /// <param name="ns">The cluster's name.</param>
    /// <param name="peer">The peer that the certificate is for.</param>
    /// <param name="end">The end of its validity, rounded down to seconds.</param>
    /// <param name="roles">The roles of the peer.</param>
    /// <exception cref="ArgumentException">There are too many roles, or their names are too long.</exception>
    public static byte[] Issue(PeerKey authority, string ns, PeerId peer, DateTimeOffset end, params IReadOnlyList<string> roles)
    {
        ArgumentNullException.ThrowIfNull(roles);
        var payload = new ArrayBufferWriter<byte>(128);
        Protobuf.WriteBytes(payload, PeerField, peer.Bytes);
        Protobuf.WriteVarint(payload, EndField, (ulong)end.ToUnixTimeSeconds());
        foreach (var role in roles)
        {
            Protobuf.WriteBytes(payload, RoleField, Encoding.UTF8.GetBytes(role));
        }

        var certificate = Envelope.Seal(authority, Domain + ns, PayloadType, payload.WrittenSpan);
        return certificate.Length <= BytesMax && roles.Count <= RolesMax
            ? certificate
            : throw new ArgumentException($"a certificate has at most {RolesMax} roles and {BytesMax} bytes", nameof(roles));
    }

    /// <summary>
    /// Parses a certificate. Returns false unless the authority signed it for this cluster. The caller must check the date.
    /// </summary>
    /// <param name="bytes">The bytes, which may come from an untrusted source.</param>
    /// <param name="ns">The cluster's name.</param>
    /// <param name="authority">The peer id of the authority's key.</param>
    /// <param name="certificate">The content of the certificate.</param>
    public static bool TryOpen(
        ReadOnlySpan<byte> bytes,
        string ns,
        in PeerId authority,
        [NotNullWhen(true)] out MembershipCertificate? certificate
    )
    {
        certificate = null;
        if (
            bytes.Length > BytesMax
            || !Envelope.TryOpen(bytes, Domain + ns, PayloadType, out var envelope, out _)
            || envelope.Signer.Peer != authority
        )
        {
            return false;
        }

        certificate = Read(envelope.Payload.Span, authority, bytes);
        return certificate is not null;
    }

    /// <summary>Parses a certificate of any authority, to display it. The caller must not trust it.</summary>
    /// <param name="bytes">The bytes, which may come from an untrusted source.</param>
    /// <param name="ns">The cluster's name.</param>
    /// <param name="certificate">The content of the certificate.</param>
    public static bool TryRead(ReadOnlySpan<byte> bytes, string ns, [NotNullWhen(true)] out MembershipCertificate? certificate)
    {
        certificate = null;
        return Envelope.TrySplit(bytes, out var key, out _, out _, out _) && TryOpen(bytes, ns, PeerId.FromPublicKey(key), out certificate);
    }

    /// <summary>
    /// Signs a revocation: a statement that excludes a peer from the cluster for ever, even if it has a valid certificate.
    /// </summary>
    public static byte[] Revoke(PeerKey authority, string ns, PeerId peer) =>
        Envelope.Seal(authority, RevocationDomain + ns, RevocationType, peer.Bytes);

    /// <summary>Parses a revocation. Returns false unless the authority signed it for this cluster.</summary>
    internal static bool TryOpenRevocation(ReadOnlySpan<byte> bytes, string ns, in PeerId authority, out PeerId peer)
    {
        peer = PeerId.None;
        return Envelope.TryOpen(bytes, RevocationDomain + ns, RevocationType, out var envelope, out _)
            && envelope.Signer.Peer == authority
            && PeerId.TryFromBytes(envelope.Payload.Span, out peer);
    }

    /// <summary>
    /// Signs a succession: a statement that another key is an authority of the cluster too. Both keys sign it, so that a node that trusts
    /// either one can verify the other.
    /// </summary>
    /// <param name="authority">The private key of the current authority.</param>
    /// <param name="ns">The cluster's name.</param>
    /// <param name="next">The private key of the new authority.</param>
    public static byte[] Succeed(PeerKey authority, string ns, PeerKey next)
    {
        ArgumentNullException.ThrowIfNull(authority);
        var last = authority.Peer;
        var consent = Envelope.Seal(next, InheritanceDomain + ns, SuccessionType, last.Bytes);
        return Envelope.Seal(authority, SuccessionDomain + ns, SuccessionType, consent);
    }

    /// <summary>
    /// Parses a succession, which names a further authority key. Returns false unless the authority signed it for this cluster.
    /// </summary>
    /// <param name="bytes">The bytes, which may come from an untrusted source.</param>
    /// <param name="ns">The cluster's name.</param>
    /// <param name="authority">The peer id of the authority that must have signed it.</param>
    /// <param name="next">The peer id of the new key.</param>
    /// <param name="isMutual">Whether the new key has signed too. It is false for successions that older releases have stored.</param>
    internal static bool TryOpenSuccession(ReadOnlySpan<byte> bytes, string ns, in PeerId authority, out PeerId next, out bool isMutual)
    {
        (next, isMutual) = (PeerId.None, false);
        if (!Envelope.TryOpen(bytes, SuccessionDomain + ns, SuccessionType, out var envelope, out _) || envelope.Signer.Peer != authority)
        {
            return false;
        }

        if (!Envelope.TryOpen(envelope.Payload.Span, InheritanceDomain + ns, SuccessionType, out var consent, out _))
        {
            return PeerId.TryFromBytes(envelope.Payload.Span, out next);
        }

        (next, isMutual) = (consent.Signer.Peer, consent.Payload.Span.SequenceEqual(authority.Bytes));
        return isMutual;
    }

    /// <summary>
    /// Returns the peer that a certificate, revocation or succession names as its signer, without verifying the signature. Returns
    /// <c>PeerId.None</c> if the statement is malformed.
    /// </summary>
    internal static PeerId SignerOf(ReadOnlySpan<byte> statement) =>
        Envelope.TrySplit(statement, out var key, out _, out _, out _) ? PeerId.FromPublicKey(key) : PeerId.None;

    private static MembershipCertificate? Read(ReadOnlySpan<byte> payload, in PeerId issuer, ReadOnlySpan<byte> signed)
    {
        var (peer, end, roles) = (PeerId.None, 0UL, new List<string>());
        while (payload.Length > 0)
        {
            if (!Protobuf.TryReadField(ref payload, out var field, out var number, out var value))
            {
                return null;
            }

            switch (field)
            {
                case PeerField when !PeerId.TryFromBytes(value, out peer):
                    return null;
                case EndField:
                    end = number;
                    break;
                case RoleField when roles.Count < RolesMax:
                    roles.Add(Encoding.UTF8.GetString(value));
                    break;
            }
        }

        Invariant.Check(roles.Count <= RolesMax);
        var isDated = end <= (ulong)DateTimeOffset.MaxValue.ToUnixTimeSeconds();
        return peer.IsNone || !isDated
            ? null
            : new MembershipCertificate(peer, DateTimeOffset.FromUnixTimeSeconds((long)end), roles)
            {
                Issuer = issuer,
                Bytes = signed.ToArray(),
            };
    }
}
