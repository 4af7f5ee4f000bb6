namespace Wetware.AspNetCore;

/// <summary>What <see cref="WetwareEndpoints.MapWetware"/> serves, and to whom.</summary>
public sealed record WetwareEndpointOptions
{
    /// <summary>The defaults: only the API, and only with tokens.</summary>
    public static WetwareEndpointOptions Default { get; } = new();

    /// <summary>Whether to map the API under <c>/v1</c>.</summary>
    public bool Api { get; init; } = true;

    /// <summary>Whether to map the dashboard: its page at <c>/</c>, and its data under <c>/api</c>.</summary>
    public bool Dashboard { get; init; }

    /// <summary>Whether to map <c>/healthz</c>, <c>/readyz</c> and <c>/trafficz</c>, which need no token.</summary>
    public bool Probes { get; init; }

    /// <summary>
    /// Whether to serve requests without a token, from every address and user. If the node is open, or has only the automatic secret and no
    /// policy, such requests have all rights in the dashboard, and the rights of an ordinary client in the API. Otherwise they see only the
    /// status of nodes and groups.
    /// </summary>
    public bool AllowAnonymous { get; init; }

    /// <summary>Whether requests without a token have all rights in the dashboard, from every address, also in a closed cluster.</summary>
    public bool AllowAnonymousDashboard { get; init; }

    /// <summary>
    /// Whether the endpoints answer 404 unless the connection is on loopback and the request has no forwarding header, whatever addresses
    /// the application listens on. It grants no right. Use it for development only: a local proxy that adds no header passes.
    /// </summary>
    public bool LoopbackOnly { get; init; }

    /// <summary>
    /// Declares that a TLS proxy or a protected network is in front of the application. Otherwise tokens are accepted only over HTTPS, or
    /// from this host.
    /// </summary>
    public bool TrustedNetwork { get; init; }

    /// <summary>
    /// Whether the dashboard's link, which the host logs when it is ready, contains a token with all rights for 12 hours. Use it for
    /// development only: everybody who reads the log can use the token.
    /// </summary>
    public bool LogDashboardToken { get; init; }

    /// <summary>The DNS names under which anonymous requests are served, besides IP addresses and localhost.</summary>
    public IReadOnlyList<string> Hosts { get; init; } = [];
}
