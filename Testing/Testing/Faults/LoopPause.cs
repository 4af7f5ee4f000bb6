using Wetware.Host;
using Wetware.Host.Consensus;

namespace Wetware.Testing.Faults;

/// <summary>Holds a node's Raft loop, so that it neither ticks nor applies, and a leader does not notice that it was replaced.</summary>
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

        // turnsMax: 0 keeps Post from running the loop on this thread, which the hold would block.
        _ = loop.Post(new RaftEvent(RaftEventKind.Call, node.Consensus.Group.Id) { Subject = hold }, turnsMax: 0);
        Held = Task.WhenAny(_held.Task, loop.Ended);
    }

    /// <summary>Completes when the loop stands still.</summary>
    public Task Held { get; }

    public void Resume() => _resumed.TrySetResult();
}
