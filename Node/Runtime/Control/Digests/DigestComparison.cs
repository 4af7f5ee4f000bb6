using Wetware.Core;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Protocol;

namespace Wetware.Host.Control.Digests;

/// <summary>The digests (hashes of the replicated state) of another member and of this replica, at the same log index.</summary>
/// <param name="Member">The other member.</param>
/// <param name="Release">The build that it runs.</param>
/// <param name="Theirs">Its digest.</param>
/// <param name="Ours">The digest of this replica after the same entry.</param>
internal sealed record DigestComparison(NodeId Member, Release Release, ReplicaDigest Theirs, ulong Ours)
{
    /// <summary>The lowest log index at which the two digests are known to differ. Meaningful only if <c>Differs</c> is true.</summary>
    public LogIndex Since { get; init; } = Theirs.Index;

    public bool Differs => Theirs.Digest != Ours;
}
