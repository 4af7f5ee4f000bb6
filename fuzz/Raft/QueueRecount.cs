using Wetware.Queue;

namespace Wetware.Fuzz.Raft;

/// <summary>
/// Lets the fuzzers recount a queue state. They do not see the internals of Queue, where names such as <c>Message</c> collide with Raft's.
/// </summary>
internal static class QueueRecount
{
    /// <inheritdoc cref="QueueMachine.CheckInvariants"/>
    public static void Check(QueueMachine machine) => machine.CheckInvariants();
}
