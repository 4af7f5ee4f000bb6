using Wetware.Core.Threading;
using Wetware.Host.Budget;
using Wetware.Host.Consensus.Alarms;

namespace Wetware.Host.Services.Queues.Access;

/// <summary>The memory that the commands of all sessions share, for queues and for machines. Safe for concurrent use.</summary>
/// <param name="budget">The memory of the node.</param>
/// <param name="memory">Explains an alarm of this node.</param>
/// <param name="alarms">Returns what any member has no more memory for.</param>
internal sealed class CommandAdmission(MemoryBudget budget, StateMemory memory, Func<MemoryAlarms> alarms)
{
    private readonly FairSemaphore<CommandLimiter> _commandBytes = CommandLimiter.NewShared(budget);

    /// <summary>What any member has no more memory for.</summary>
    public MemoryAlarms Alarms => alarms();

    /// <summary>Returns the limiter for a session.</summary>
    public CommandLimiter NewLimiter() => new(_commandBytes);

    /// <exception cref="Core.WetwareException">A member has no more memory for what a command needs.</exception>
    public void Require(MemoryAlarms needed) => memory.RequireNone(Alarms & needed);
}
