namespace Wetware.AspNetCore.Requests;

/// <summary>
/// What a route reveals. In a closed cluster (one that admits only known keys) that serves anonymous requests, this decides whether a token
/// is needed.
/// </summary>
internal enum RouteKind
{
    /// <summary>
    /// A route of the dashboard that shows users' data, or changes anything. It needs a token, unless <c>AllowAnonymousDashboard</c> is
    /// set.
    /// </summary>
    Data,

    /// <summary>
    /// A route that shows the status of nodes and groups, for rollouts and monitoring. A token is optional; if one is sent, its account's
    /// rights apply.
    /// </summary>
    Status,

    /// <summary>A route under <c>/v1</c>. In a closed cluster, it always needs a token.</summary>
    Api,
}
