using Wetware.Core;

namespace Wetware.Host.Consensus.Reads;

/// <summary>A pending read whose caller awaits a task.</summary>
internal sealed class LinearizableRead : PendingRead
{
    private readonly TaskCompletionSource<LogIndex> _done = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <param name="deadline">When to stop waiting, in milliseconds of the Raft loop's clock.</param>
    public LinearizableRead(long deadline) => Deadline = deadline;

    /// <summary>An action to run on the Raft loop at the moment when the state can be read, before <see cref="Done"/> completes.</summary>
    public Action? OnLoop { get; init; }

    public Task<LogIndex> Done => _done.Task;

    public override void Complete()
    {
        OnLoop?.Invoke();
        _done.TrySetResult(Index);
    }

    public override void Fail(Exception failure) => _done.TrySetException(failure);
}
