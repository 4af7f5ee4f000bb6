using Wetware.Core;

namespace Wetware.Host.Services.Processes;

/// <summary>
/// The programs that were started through one executor (the capability that starts programs). When the executor is released, the group ends
/// and its programs are killed. A leased group is inside the group that it was leased from: it has the same owner and budget, and ends with
/// it. Everything except <see cref="Ended"/> is guarded by the lock of the <see cref="ProcessTable"/>.
/// </summary>
internal sealed class ProcessGroup
{
    private readonly ProcessGroup? _above;
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <param name="owner">
    /// The pid of the programs' parent: that of the program that starts them, or <c>ProcessTable.Root</c> if a session starts them.
    /// </param>
    /// <param name="budget">The count and the limits of the session to which the programs are charged.</param>
    public ProcessGroup(uint owner, SessionBudget budget)
    {
        Owner = owner;
        Budget = budget;
    }

    /// <summary>Creates a leased group.</summary>
    public ProcessGroup(ProcessGroup above)
    {
        _above = above;
        Owner = above.Owner;
        Budget = above.Budget;
        Depth = above.Depth + 1;
        Invariant.Check(Depth <= Limits.ExecutorDepthMax);
    }

    public uint Owner { get; }

    public SessionBudget Budget { get; }

    /// <summary>The number of groups that contain this one; 0 if it is not leased.</summary>
    public int Depth { get; }

    public bool IsLeased => _above is not null;

    /// <summary>Completes when this group has ended.</summary>
    public Task Ended => _ended.Task;

    public bool IsOver => _ended.Task.IsCompleted || _above is { IsOver: true };

    /// <summary>Whether <paramref name="other"/> is this group, or was leased from it, directly or indirectly.</summary>
    public bool Contains(ProcessGroup? other)
    {
        while (other is not null && !ReferenceEquals(other, this))
        {
            other = other._above;
        }

        return other is not null;
    }

    public void End() => _ended.TrySetResult();
}
