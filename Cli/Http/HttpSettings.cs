using System.Net;

namespace Wetware.Cli.Http;

/// <summary>How a node serves HTTP.</summary>
/// <param name="EndPoint">Where it listens.</param>
/// <param name="NeedsLogin">Whether the cluster is closed, so that all but the probes need a token (<c>ww auth token</c>).</param>
/// <param name="Hosts">
/// The DNS names that the Host header of a request without a token may have, besides IP addresses and localhost.
/// </param>
/// <param name="Certificate">The PEM file for HTTPS; null for HTTP.</param>
/// <param name="Key">The PEM file with the private key; null if it is in the certificate's file.</param>
internal sealed record HttpSettings(IPEndPoint EndPoint, bool NeedsLogin, IReadOnlyList<string> Hosts, string? Certificate, string? Key)
{
    /// <summary>
    /// Whether a request without a token has all rights in the dashboard of a closed cluster (one that admits only known keys).
    /// </summary>
    public bool HasAnonymousDashboard { get; init; }

    /// <summary>Whether tokens are accepted from other hosts without HTTPS.</summary>
    public bool HasTrustedNetwork { get; init; }
}
