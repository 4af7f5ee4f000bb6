using Wetware.Core.Threading;
using Wetware.Host.Consensus.Alarms;
using Wetware.Host.Platform.Budget;

namespace Wetware.Host.Replication;

/// <summary>The memory that the commands of all sessions share, whichever machine they are for. Safe for concurrent use.</summary>
/// <param name="budget">The memory of the node.</param>
/// <param name="memory">Explains an alarm of this node.</param>
/// <param name="alarms">Returns what a member of a group has no more memory for.</param>
internal sealed class CommandBudget(MemoryBudget budget, StateMemory memory, Func<Core.GroupId, MemoryAlarms> alarms)
{
    private readonly FairSemaphore<CommandLimiter> _commandBytes = CommandLimiter.NewShared(budget);

    /// <summary>Returns the limiter for a session.</summary>
    public CommandLimiter NewLimiter() => new(_commandBytes);

    /// <summary>Whether a member of a group lacks memory for anything. Otherwise, no command for it needs a closer look.</summary>
    public bool HasAlarm(Core.GroupId group) => alarms(group) != MemoryAlarms.None;

    /// <exception cref="Core.WetwareException">A member has no more memory for what a command needs.</exception>
    public void Require(Core.GroupId group, MemoryAlarms needed) => memory.RequireNone(alarms(group) & needed);
}
