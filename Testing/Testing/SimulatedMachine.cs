using Wetware.Protocol.Machines;

namespace Wetware.Testing;

/// <summary>A replicated state machine, and how the calls of a model reach it. Calls that the model declares read-only are queries.</summary>
/// <param name="Registration">The machine, as nodes register it.</param>
/// <param name="Encode">Turns a call into a command or a query.</param>
/// <param name="Decode">Turns the reply to a call into its output.</param>
public sealed record SimulatedMachine<TInput, TOutput>(
    MachineRegistration Registration,
    Func<TInput, byte[]> Encode,
    Func<TInput, byte[], TOutput> Decode
)
{
    /// <summary>
    /// Turns a call that the machine has rejected, and the reason for the rejection, into an output for the model. If this is null, a
    /// rejected call has no output, and must have no effect.
    /// </summary>
    public Func<TInput, string, TOutput>? Rejected { get; init; }

    /// <summary>Checks the machine after each log entry, and throws if its state is wrong.</summary>
    public Action<IReplicatedMachine>? Invariant { get; init; }

    /// <summary>
    /// The version of the state machine at which each scenario starts. The scenario may then switch to the later versions in turn. By
    /// default, the version of the registration.
    /// </summary>
    public int? FirstVersion { get; init; }

    /// <summary>
    /// Whether all timers must eventually stop once no more commands arrive. If false, timers may repeat for ever, with a period of at
    /// least 10 ms. By default (null), they may repeat too, but timers that repeat without any effect count as a leak in two cases: if
    /// commands have left more than two such timers, or if the model has timers and all of the model's timers have ended.
    /// </summary>
    public bool? TimersMustEnd { get; init; }
}
