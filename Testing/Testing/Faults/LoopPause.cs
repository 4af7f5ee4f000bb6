using Wetware.Host;
using Wetware.Host.Consensus;

namespace Wetware.Testing.Faults;

/// <summary>
/// Blocks a node's Raft loop, so that the node neither advances its Raft timers nor applies entries. A paused leader does not notice that
/// it was replaced.
/// </summary>
internal sealed class LoopPause
{
    private readonly TaskCompletionSource _resumed = new();
    private readonly TaskCompletionSource _held = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public LoopPause(WetwareNode node)
    {
        var loop = node.Consensus.Loop;
        var hold = () =>
        {
            _held.SetResult();
            _resumed.Task.Wait();
        };

        // turnsMax: 0 keeps Post from running the Raft loop on this thread, which the pause would then block.
        _ = loop.Post(new RaftEvent(RaftEventKind.Call, node.Consensus.Group.Id) { Subject = hold }, turnsMax: 0);
        Held = Task.WhenAny(_held.Task, loop.Ended);
    }

    /// <summary>Completes when the Raft loop is blocked, or has ended.</summary>
    public Task Held { get; }

    public void Resume() => _resumed.TrySetResult();
}
