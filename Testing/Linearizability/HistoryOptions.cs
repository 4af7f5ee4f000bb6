namespace Wetware.Linearizability;

/// <summary>
/// What the events of a history file mean, in the cases where recording tools and other linearizability checkers, such as Knossos and
/// Porcupine, disagree.
/// </summary>
public sealed record HistoryOptions
{
    /// <summary>The defaults.</summary>
    public static HistoryOptions Default { get; } = new();

    /// <summary>
    /// The initial state, in JSON or EDN. For a register, a counter or each key of a map, it is one value. For a set or a queue, it is a
    /// list. For a multi-register, it is a map, or one value for all registers. By default null, zero or empty.
    /// </summary>
    public string? Initial { get; init; }

    /// <summary>
    /// Whether the file covers several independent objects, so that each value is a pair of an object's key and the actual value. By
    /// default, this is assumed if a call such as a read has the argument <c>[key, null]</c>.
    /// </summary>
    public bool? HasIndependentKeys { get; init; }

    /// <summary>
    /// Whether a compare-and-swap that fails without an error means that the value differed, as in Porcupine. Otherwise it gives no
    /// information, as in Knossos. By default, true for Jepsen's text log and false otherwise.
    /// </summary>
    public bool? FailedSwapIsMismatch { get; init; }

    /// <summary>Whether a register's read of null fits any value, as in Knossos. By default, null is a value like any other.</summary>
    public bool? NullReadIsUnknown { get; init; }

    /// <summary>
    /// Whether events are ordered by their field <c>time</c>, or else <c>index</c>, instead of by line. By default, a file is refused if
    /// the two orders give different verdicts.
    /// </summary>
    public bool? IsOrderedByTime { get; init; }

    /// <summary>
    /// The longest time for reading, a check and its reports together. After it, a check is undecided, and a counterexample is not minimized
    /// any further. No limit by default.
    /// </summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>
    /// The limit on the estimated memory of the history and its check together, in bytes. Beyond it, the check is undecided. No limit by
    /// default.
    /// </summary>
    public long? MemoryBytesMax { get; init; }
}
