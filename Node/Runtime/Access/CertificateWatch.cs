using Microsoft.Extensions.Logging;
using Wetware.Client.Identity;
using Wetware.Core;
using Wetware.Core.Identity;

namespace Wetware.Host.Access;

/// <summary>
/// Loads a renewed certificate of this node without a restart, and warns before the certificate expires. Safe for concurrent use.
/// </summary>
/// <param name="identity">The file of the node's key. The certificate is next to it.</param>
/// <param name="key">The node's key.</param>
/// <param name="ns">The cluster's name.</param>
/// <param name="clock">The clock for the validity of certificates.</param>
/// <param name="logger">Logs changes.</param>
internal sealed class CertificateWatch(string identity, PeerKey key, string ns, TimeProvider clock, ILogger logger)
{
    private readonly Lock _gate = new();
    private readonly string _file = IdentityFile.CertificateOf(identity);
    private volatile MembershipCertificate? _current = MembershipCertificate.TryRead(key.Certificate.Span, ns, out var first)
        ? first
        : null;
    private FileStamp _written = FileStamp.Of(IdentityFile.CertificateOf(identity));
    private DateTimeOffset _warned;
    private bool _isForeign;
    private bool _isReloadDue;

    /// <summary>The peer id of this node.</summary>
    public PeerId Peer { get; } = key.Peer;

    /// <summary>The certificate that the node presents; null if it has none for this cluster.</summary>
    public MembershipCertificate? Current => _current;

    /// <summary>Makes the next check read the file, even if it seems unchanged.</summary>
    public void Reload() => Volatile.Write(ref _isReloadDue, true);

    /// <summary>Loads the certificate file if it has changed, and warns if the certificate in use expires soon.</summary>
    public void Check()
    {
        lock (_gate)
        {
            var written = FileStamp.Of(_file);
            if (Interlocked.Exchange(ref _isReloadDue, false) || written != _written)
            {
                _written = written;
                Load();
            }

            Warn();
        }
    }

    /// <summary>
    /// Starts using a certificate, and writes it to the certificate file. If the file is read-only, the node uses the certificate anyway.
    /// </summary>
    /// <param name="renewal">A certificate of this node.</param>
    /// <param name="outranks">
    /// Returns whether its first argument should replace the second, the certificate in use. If not, nothing changes.
    /// </param>
    public void Install(MembershipCertificate renewal, Func<MembershipCertificate, MembershipCertificate?, bool> outranks)
    {
        Invariant.Check(renewal.Peer == Peer);
        lock (_gate)
        {
            if (!outranks(renewal, _current))
            {
                return;
            }

            key.Certificate = renewal.Bytes;
            Use(renewal);
            try
            {
                PrivateFile.Write(_file, Convert.ToBase64String(renewal.Bytes.Span));
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
            {
                Log.RenewalNotSaved(logger, _file, StorageFault.Explain(failure));
            }
        }
    }

    private void Load()
    {
        try
        {
            if (IdentityFile.Renew(identity, key, ns) is { } certificate)
            {
                Use(certificate);
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or FormatException)
        {
            Log.NotRenewed(logger, _file, failure.Message);
        }
    }

    private void Use(MembershipCertificate certificate)
    {
        _current = certificate;
        Log.Renewed(logger, certificate.End);
    }

    private void Warn()
    {
        if (_current is not { } used)
        {
            if (!key.Certificate.IsEmpty && !_isForeign)
            {
                _isForeign = true;
                Log.OtherNamespace(logger, _file, ns);
            }
        }
        else if (used.End != _warned && used.End - clock.GetUtcNow() <= CertificateLimits.Warning)
        {
            _warned = used.End;
            Log.EndsSoon(logger, used.End);
        }
    }
}
