using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Wetware.Protocol.Crawls;

namespace Wetware.Crawler.Fetch;

/// <summary>
/// Validates a site's TLS certificate, and reports why an invalid one is refused. Hosts that the crawl lists as unverified are exempt.
/// </summary>
internal sealed class CertificateCheck(FetchSettings settings)
{
    private readonly HashSet<string> _unverified = new(
        settings.UnverifiedHosts.Select(static host => SiteAccess.HostOf(host)!.Trim('[', ']')),
        StringComparer.OrdinalIgnoreCase
    );

    /// <exception cref="FetchException">The certificate is refused.</exception>
    public bool Accepts(object sender, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors) =>
        errors == SslPolicyErrors.None || (sender is SslStream stream && _unverified.Contains(stream.TargetHostName.Trim('[', ']')))
            ? true
            : throw new FetchException(FetchProblem.TlsFailed) { Cause = Explain(certificate, chain, errors) };

    private static string Explain(X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors)
    {
        const string Trust = "; trust it with --site-ca, or skip the check with --no-verify";
        const string Skip = "; --no-verify skips the check";
        var flags = chain?.ChainStatus.Aggregate(X509ChainStatusFlags.NoError, static (all, one) => all | one.Status) ?? default;
        return certificate is null ? "the server sent no certificate"
            : flags.HasFlag(X509ChainStatusFlags.NotTimeValid) ? "the certificate has expired, or is not valid yet" + Skip
            : flags.HasFlag(X509ChainStatusFlags.UntrustedRoot) && certificate.Subject == certificate.Issuer
                ? "the certificate is self-signed" + Trust
            : flags.HasFlag(X509ChainStatusFlags.UntrustedRoot) ? "the certificate has an untrusted root" + Trust
            : flags.HasFlag(X509ChainStatusFlags.PartialChain) ? "the certificate has an unknown issuer, or lacks an intermediate" + Trust
            : errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch) ? "the certificate is for another host name" + Skip
            : $"the certificate is invalid ({flags}){Skip}";
    }
}
