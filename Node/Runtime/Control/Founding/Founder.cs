using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Host.Consensus;

namespace Wetware.Host.Control.Founding;

/// <summary>
/// Founds (bootstraps) a new cluster on a node with an empty data folder. But the node may have lost its disk, and its cluster may still
/// exist. Then the members of that cluster look for it at its address (see <see cref="FormerVoters"/>). So the node first listens for them.
/// </summary>
/// <param name="consensus">The consensus of this node, which is not a member yet.</param>
/// <param name="watch">Knows whether another node already has a cluster with this name.</param>
/// <param name="logger">The log.</param>
internal sealed class Founder(IFoundingMember consensus, ClusterWatch watch, ILogger logger)
{
    /// <param name="listening">How long the node waits for members of an existing cluster before it founds one; zero for no wait.</param>
    /// <param name="stop">Ends the work.</param>
    public async Task RunAsync(TimeSpan listening, CancellationToken stop)
    {
        Invariant.Check(consensus.IsFresh && listening >= TimeSpan.Zero);
        if (listening > TimeSpan.Zero && await IsExpectedAsync(listening, stop).ConfigureAwait(false))
        {
            Log.Belongs(logger);
            return;
        }

        var done = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        Call(() => consensus.Founding.Found(consensus.Self, consensus.Loop.Time.GetUtcNow(), done.SetResult));
        if (await done.Task.WaitAsync(stop).ConfigureAwait(false))
        {
            // A member cannot campaign until its snapshot is applied.
            var group = consensus.Group;
            for (var changed = group.Changed; group.Status.Applied == LogIndex.Zero; changed = group.Changed)
            {
                await changed.WaitAsync(stop).ConfigureAwait(false);
            }

            consensus.Folder.Raise(consensus.Folder.Release.LevelMax);
            Call(consensus.Founding.Lead);
            Log.Founded(logger);
        }
    }

    private void Call(Action action) => _ = consensus.Loop.Post(new RaftEvent(RaftEventKind.Call, consensus.Group.Id) { Subject = action });

    private Task<bool> IsExpectedAsync(TimeSpan listening, CancellationToken stop)
    {
        Log.Listens(logger, listening.TotalSeconds);
        return watch.IsExpectedAsync(listening, stop);
    }
}
