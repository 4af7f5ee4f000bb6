namespace Wetware.Linearizability;

/// <summary>What the events of a history file mean, where recorders and other checkers differ.</summary>
public sealed record HistoryOptions
{
    /// <summary>The defaults.</summary>
    public static HistoryOptions Default { get; } = new();

    /// <summary>
    /// The first value, in JSON or EDN: of a register, a counter or each key of a map; a list for a set or a queue; for a multi-register,
    /// a map or the value of each register. By default null, zero or empty.
    /// </summary>
    public string? Initial { get; init; }

    /// <summary>Whether each value is a pair of an independent key and a value. By default, if a call has the argument <c>[key, null]</c>.</summary>
    public bool? HasIndependentKeys { get; init; }

    /// <summary>
    /// Whether a compare-and-swap that fails without an error means that the value differed, as in Porcupine. Otherwise it gives no
    /// information, as in Knossos. By default, true for Jepsen's text log and false otherwise.
    /// </summary>
    public bool? FailedSwapIsMismatch { get; init; }

    /// <summary>Whether a register's read of null fits any value, as in Knossos. By default, null is a value like any other.</summary>
    public bool? NullReadIsUnknown { get; init; }

    /// <summary>
    /// Whether the field <c>time</c>, or else <c>index</c>, orders the events instead of their lines. By default, a file is refused if that
    /// changes its verdict.
    /// </summary>
    public bool? IsOrderedByTime { get; init; }

    /// <summary>
    /// The longest time for reading, a check and its reports together. After it, a check is undecided, and a counterexample is not minimized
    /// any further. No limit by default.
    /// </summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>
    /// The estimated bytes that the history and a check of it may hold together. Beyond them, the check is undecided. No limit by default.
    /// </summary>
    public long? MemoryBytesMax { get; init; }
}
