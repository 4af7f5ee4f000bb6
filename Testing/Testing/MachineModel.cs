using Wetware.Protocol.Machines;

namespace Wetware.Testing;

/// <summary>
/// A model of a replicated state machine that has the same inputs as the real one. Its steps get a <see cref="MachineContext"/>, in which
/// they read the time and the version, set timers, publish messages and reject commands. The model gets the calls in the order of the
/// committed log, so the check need not search for a linearization. States must be immutable.
/// </summary>
/// <param name="Initial">The state before the first call.</param>
/// <param name="Step">
/// Returns the next state and the output of a call. A query gets the context of the last applied entry, and must not cause effects through
/// it, such as setting a timer.
/// </param>
public sealed record MachineModel<TState, TInput, TOutput>(
    TState Initial,
    Func<TState, TInput, MachineContext, (TState State, TOutput Output)> Step
)
{
    /// <summary>Whether a call is a query.</summary>
    public Func<TInput, bool>? IsReadOnly { get; init; }

    /// <summary>
    /// Returns the state after a timer that the model has set fires. The second argument is the timer's name. The machine under test may
    /// use different timers, as long as they have the same effects.
    /// </summary>
    public Func<TState, string, MachineContext, TState>? OnTimer { get; init; }

    /// <summary>
    /// Returns the state after the state machine has switched to the version in the context. The second argument is the previous version.
    /// </summary>
    public Func<TState, int, MachineContext, TState>? OnVersion { get; init; }

    /// <summary>
    /// Whether the machine's output is acceptable. The arguments are the call, the model's output and the machine's output. By default, the
    /// two outputs must be equal.
    /// </summary>
    public Func<TInput, TOutput, TOutput, bool>? OutputMatches { get; init; }
}
