using Wetware.Core;

namespace Wetware.Client;

/// <summary>A process in the cluster.</summary>
/// <param name="Node">
/// Identifies the process's node for one run: it changes when the node restarts. Values from 1 to 2^32 - 1 are free for the nodes of other
/// runtimes.
/// </param>
/// <param name="Process">Its number on that node.</param>
public readonly record struct ProcessAddress(ServerId Node, ulong Process);
