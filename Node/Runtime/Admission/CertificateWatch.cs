using Microsoft.Extensions.Logging;
using Wetware.Client.Identity;
using Wetware.Core.Identity;

namespace Wetware.Host.Admission;

/// <summary>Takes up a renewed certificate of this node without a restart, and warns before it ends.</summary>
/// <param name="identity">The file of the node's key. The certificate is next to it.</param>
/// <param name="key">The node's key.</param>
/// <param name="ns">The cluster's name.</param>
/// <param name="clock">The clock for the validity of certificates.</param>
/// <param name="logger">Logs changes.</param>
internal sealed class CertificateWatch(string identity, PeerKey key, string ns, TimeProvider clock, ILogger logger)
{
    private static readonly TimeSpan s_warning = TimeSpan.FromDays(14);
    private readonly string _file = IdentityFile.CertificateOf(identity);
    private FileStamp _written = FileStamp.Of(IdentityFile.CertificateOf(identity));
    private DateTimeOffset _warned;
    private bool _isForeign;
    private bool _isReloadDue;

    /// <summary>Makes the next check read the file, even if it seems unchanged. Safe for concurrent use.</summary>
    public void Reload() => Volatile.Write(ref _isReloadDue, true);

    /// <summary>Compares the file with the certificate in use.</summary>
    public void Check()
    {
        var written = FileStamp.Of(_file);
        if (Interlocked.Exchange(ref _isReloadDue, false) || written != _written)
        {
            _written = written;
            Take();
        }

        if (!MembershipCertificate.TryRead(key.Certificate.Span, ns, out var used))
        {
            if (!key.Certificate.IsEmpty && !_isForeign)
            {
                _isForeign = true;
                Log.OtherNamespace(logger, _file, ns);
            }
        }
        else if (used.End != _warned && used.End - s_warning < clock.GetUtcNow())
        {
            _warned = used.End;
            Log.EndsSoon(logger, used.End);
        }
    }

    private void Take()
    {
        try
        {
            if (IdentityFile.Renew(identity, key, ns) is { } certificate)
            {
                Log.Renewed(logger, certificate.End);
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or FormatException)
        {
            Log.NotRenewed(logger, _file, failure.Message);
        }
    }
}
