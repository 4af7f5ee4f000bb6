using Wetware.Core;
using Wetware.Protocol;

namespace Wetware.Host.Consensus;

/// <summary>
/// The node has met a cluster level (version of the replicated behaviour) that its release does not support. It stops, because it would
/// compute a different state than its peers.
/// </summary>
internal sealed class UnsupportedLevelException(int level, Release own)
    : WetwareException(
        FailureReason.Unsupported,
        $"the cluster is at level {level}, and Wetware {own} supports levels up to {own.LevelMax}; start this node with a later release"
    );
