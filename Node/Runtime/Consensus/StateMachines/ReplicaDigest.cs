using Wetware.Core;

namespace Wetware.Host.Consensus.StateMachines;

/// <summary>
/// The digest (hash) of a replica's state after an entry. Replicas with the same index and term have applied the same log.
/// </summary>
internal readonly record struct ReplicaDigest(LogIndex Index, Term Term, ulong Digest);
