using Wetware.Host.Control.Digests;
using Wetware.Host.Control.Repair;
using Wetware.Host.Services.Blobs;
using Wetware.Host.Startup.Layers;

namespace Wetware.Host.Startup;

/// <summary>
/// Runs the scrubber, which verifies stored data, and repairs the damage that the scrubber, another reader or a comparison of the replicas'
/// state hashes finds.
/// </summary>
internal sealed class DamageWatch
{
    private readonly NodeLayers _node;
    private readonly StateRepair _atStart;
    private readonly LogReplacement _replacement;
    private readonly DamageRepair _repair;

    public DamageWatch(NodeLayers node, BlobService blobs, StateRepair atStart, LogReplacement replacement)
    {
        var (env, _, _, consensus, replication, _) = node;
        _node = node;
        _atStart = atStart;
        _replacement = replacement;
        _repair = env.Own(
            new DamageRepair(consensus, consensus.States, replication.Router, replication.Payloads, env.Logger)
            {
                StaysSuspect = atStart.Condition is not null,
                FollowsStateRepair = atStart.HasRun,
            }
        );
        consensus.Health.Add(() => [atStart.Condition is { } damage ? damage with { Replica = consensus.Self.Node } : _repair.Condition]);
        var scrubber = new Scrubber(consensus.Loop, consensus.StoredLog, replication.Router, blobs.FindBlocks, _repair, env.Logger)
        {
            BytesPerSecond = env.Options.ScrubBytesPerSecond,
            Folder = env.Folder,
            Level = consensus.Folder,
            HasKeyInFolder = env.Options.IdentityFile is null,
        };
        env.Run("damaged entries", _repair.RunAsync);
        env.Run("checksums", stop => scrubber.RunAsync(env.Options.ScrubInterval, stop));
    }

    /// <summary>Returns tasks that fail when damage is found that only a restart of the node can repair.</summary>
    public Task[] WatchEnds()
    {
        var env = _node.Env;
        var digests = new DigestMonitor(_node.Consensus.Loop, _node.Groups.Digests, env.Options.Release, env.Logger);
        return
        [
            digests.RunAsync(_replacement.Marker, () => _replacement.HasRoom, env.Stopping),
            _repair.Ended,
            _atStart.RestartAsync(_node.Consensus.Group, env.Stopping),
        ];
    }
}
