using Wetware.Core;

namespace Wetware.Client;

/// <summary>A process in the cluster.</summary>
/// <param name="Node">
/// Identifies the process's node for one run: it changes when the node restarts. Values from 1 to 2^32 - 1 never identify a Wetware node,
/// so a runtime other than Wetware can use them for its own nodes.
/// </param>
/// <param name="Process">The id of the process on that node.</param>
public readonly record struct ProcessAddress(ServerId Node, ulong Process);
