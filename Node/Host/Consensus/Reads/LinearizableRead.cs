using Wetware.Core;

namespace Wetware.Host.Consensus.Reads;

/// <summary>A read that waits until this replica can answer it linearizably. Owned by the loop.</summary>
/// <param name="deadline">When to stop waiting, in milliseconds of the loop's clock.</param>
internal sealed class LinearizableRead(long deadline)
{
    private readonly TaskCompletionSource<LogIndex> _done = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public long Deadline { get; } = deadline;

    /// <summary>When to ask again, because an answer may never arrive.</summary>
    public long AskAgain { get; set; }

    /// <summary>The number of the last request.</summary>
    public ulong Number { get; set; }

    /// <summary>The index that must be applied; zero while it is unknown.</summary>
    public LogIndex Index { get; set; }

    /// <summary>An action to run on the loop at that moment, before <see cref="Done"/> completes.</summary>
    public Action? OnLoop { get; init; }

    public Task<LogIndex> Done => _done.Task;

    public void Complete()
    {
        OnLoop?.Invoke();
        _done.TrySetResult(Index);
    }

    public void Fail(Exception failure) => _done.TrySetException(failure);
}
