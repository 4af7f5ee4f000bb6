using System.Diagnostics.CodeAnalysis;
using Wetware.Core;
using Wetware.Core.Identity;

namespace Wetware.Client.Net;

/// <summary>
/// Verifies the TLS certificates of peers, and remembers recent ones: checking the two signatures in a certificate costs more than a
/// resumed handshake. It keeps only what follows from a certificate's bytes, never whether its peer is let in. Safe for concurrent use.
/// </summary>
internal sealed class VerifiedCertificates(TimeProvider clock, CryptoProvider provider)
{
    /// <summary>
    /// The maximum number of cached certificates. A further one evicts the least recently used, so unauthenticated peers cannot make the
    /// cache grow.
    /// </summary>
    private const int CountMax = 128;

    private readonly Lock _lock = new();
    private readonly LruCache<int, Entry> _byHash = new(CountMax);

    /// <summary>Like <see cref="PeerCertificate.TryVerify"/>, at the present time.</summary>
    public bool TryVerify(byte[] der, [NotNullWhen(true)] out Entry? entry, out CertificateFault fault)
    {
        var (now, hash) = (clock.GetUtcNow(), default(HashCode));
        hash.AddBytes(der);
        var code = hash.ToHashCode();
        lock (_lock)
        {
            _byHash.TryGet(code, out entry);
        }

        fault = CertificateFault.None;
        if (entry is not null && entry.Der.AsSpan().SequenceEqual(der) && entry.VerifiedAt <= now && now <= entry.NotAfter)
        {
            return true;
        }

        fault = PeerCertificate.Verify(der, now, provider, out var key);
        if (key is null)
        {
            entry = null;
            return false;
        }

        entry = new Entry(der, key.Peer, PeerCertificate.FindMembership(der), now, new CertificateFields(der).NotAfter);
        lock (_lock)
        {
            _byHash.Set(code, entry, weight: 1);
        }

        return true;
    }

    /// <summary>A certificate that its peer has signed.</summary>
    public sealed record Entry(
        byte[] Der,
        PeerId Peer,
        ReadOnlyMemory<byte> Membership,
        DateTimeOffset VerifiedAt,
        DateTimeOffset NotAfter
    );
}
