using Wetware.Protocol.Health;

namespace Wetware.Queue.Applications;

/// <summary>A replica of a state machine cannot continue. Its state may be half changed, and must not be used or saved.</summary>
/// <param name="message">Names the log entry or snapshot at which the replica stopped, and the reason.</param>
/// <param name="inner">What the code of the application has thrown, if anything.</param>
internal sealed class MachineStoppedException(string message, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>The kind of condition (a reported problem) that this exception causes.</summary>
    internal ConditionKind Kind { get; init; } = ConditionKind.MachineStopped;
}
