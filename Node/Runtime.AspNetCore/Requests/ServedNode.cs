using Wetware.Host;

namespace Wetware.AspNetCore.Requests;

/// <summary>The node behind the endpoints.</summary>
/// <param name="Node">The node, which may be restarting.</param>
/// <param name="Ended">
/// Canceled when the application begins to stop the node. Streams and waits then end, so that they do not delay the shutdown.
/// </param>
internal readonly record struct ServedNode(WetwareRuntime Node, CancellationToken Ended);
