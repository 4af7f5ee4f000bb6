namespace Wetware.Host.Control.Founding;

/// <summary>A node's part in the election of a founder, as others learn it.</summary>
/// <param name="HasCluster">Whether the node is or was a member of a cluster, or knows a member.</param>
/// <param name="ExpectedNodes">Its <see cref="RuntimeOptions.ExpectedNodes"/>; zero if it takes no part.</param>
/// <param name="Ballot">A random number that identifies its current candidacy; zero while it is not a candidate.</param>
/// <param name="Vote">The ballot that it votes for; zero for none.</param>
internal readonly record struct FoundingState(bool HasCluster, int ExpectedNodes, ulong Ballot, ulong Vote);
