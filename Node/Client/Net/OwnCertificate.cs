using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Wetware.Core;
using Wetware.Core.Identity;

namespace Wetware.Client.Net;

/// <summary>
/// The TLS certificate of this side. When the peer gets another membership certificate, new connections present a new TLS certificate that
/// contains it. Safe for concurrent use.
/// </summary>
/// <param name="key">The peer's key; owned.</param>
/// <param name="make">Creates a TLS certificate for the key.</param>
internal sealed class OwnCertificate(PeerKey key, Func<PeerKey, X509Certificate2> make) : IDisposable
{
    private readonly Lock _lock = new();

    /// <summary>All certificates so far. Handshakes may still use the earlier ones.</summary>
    private readonly List<X509Certificate2> _made = [];
    private ReadOnlyMemory<byte> _membership;
    private Presented? _current;

    /// <summary>The certificate for a new connection.</summary>
    public Presented Current
    {
        get
        {
            lock (_lock)
            {
                var membership = key.Certificate;
                if (_current is null || !membership.Equals(_membership))
                {
                    var certificate = make(key);
                    _made.Add(certificate);
                    _membership = membership;
                    _current = new Presented(
                        SslStreamCertificateContext.Create(certificate, additionalCertificates: null, offline: true),
                        certificate.RawData
                    );
                }

                Invariant.Check(_made.Count > 0);
                return _current;
            }
        }
    }

    public void Dispose()
    {
        _made.ForEach(static certificate => certificate.Dispose());
        key.Dispose();
    }

    /// <summary>A certificate as both sides of a connection see it.</summary>
    /// <param name="Context">For the handshake.</param>
    /// <param name="Der">Its bytes, for the channel binding.</param>
    public sealed record Presented(SslStreamCertificateContext Context, byte[] Der);
}
