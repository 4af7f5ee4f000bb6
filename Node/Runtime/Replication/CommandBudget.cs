using Wetware.Core.Threading;
using Wetware.Host.Consensus.Alarms;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Host.Platform.Budget;

namespace Wetware.Host.Replication;

/// <summary>
/// The memory that the commands of all sessions share, whether they are for queues or for an application's state machine. Safe for
/// concurrent use.
/// </summary>
/// <param name="budget">The memory of the node.</param>
/// <param name="memory">Provides the error message when a command is refused because of a memory alarm.</param>
/// <param name="alarms">Returns the memory alarms that members of a Raft group have raised.</param>
internal sealed class CommandBudget(MemoryBudget budget, StateMemory memory, Func<Core.GroupId, MemoryAlarms> alarms)
{
    private readonly FairSemaphore<CommandLimiter> _commandBytes = CommandLimiter.NewShared(budget);

    /// <summary>Returns the limiter for a session.</summary>
    public CommandLimiter NewLimiter() => new(_commandBytes);

    /// <summary>
    /// Whether any member of a group has raised a memory alarm. If none has, commands for the group need no further check.
    /// </summary>
    public bool HasAlarm(Core.GroupId group) => alarms(group) != MemoryAlarms.None;

    /// <summary>The alarms that stop a command with this effect.</summary>
    public MemoryAlarms AlarmsFor(SpaceEffect effect) =>
        effect == SpaceEffect.Fills || (effect == SpaceEffect.Consumes && !memory.HasRoomForConsumers)
            ? MemoryAlarms.Data
            : MemoryAlarms.None;

    /// <exception cref="Core.WetwareException">A member has raised an alarm for a kind of memory that the command needs.</exception>
    public void Require(Core.GroupId group, MemoryAlarms needed) => memory.RequireNone(alarms(group) & needed);
}
