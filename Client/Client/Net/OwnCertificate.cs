using Wetware.Core.Identity;

namespace Wetware.Client.Net;

/// <summary>
/// The TLS certificate of this side. When this side's key gets another membership certificate, new connections present a new TLS
/// certificate that contains that membership certificate. Safe for concurrent use.
/// </summary>
/// <param name="key">The key that identifies this side. This object disposes of it.</param>
/// <param name="make">Creates a provider with a new TLS certificate for the key.</param>
internal sealed class OwnCertificate(PeerKey key, Func<PeerKey, ITlsProvider> make) : IDisposable
{
    private readonly Lock _lock = new();

    /// <summary>The providers of all TLS certificates so far. Handshakes in progress may still use the earlier ones.</summary>
    private readonly List<ITlsProvider> _made = [];
    private ReadOnlyMemory<byte> _membership;

    /// <summary>The provider for a new connection.</summary>
    public ITlsProvider Current
    {
        get
        {
            lock (_lock)
            {
                var membership = key.Certificate;
                if (_made.Count == 0 || !membership.Equals(_membership))
                {
                    _made.Add(make(key));
                    _membership = membership;
                }

                return _made[^1];
            }
        }
    }

    public void Dispose()
    {
        _made.ForEach(static certificate => certificate.Dispose());
        key.Dispose();
    }
}
