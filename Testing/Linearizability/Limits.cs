namespace Wetware.Linearizability;

/// <summary>The limits of checking, each with its unit and its reason.</summary>
internal static class Limits
{
    /// <summary>The longest event of a history file, in characters. A file with a longer one is rejected.</summary>
    public const int EventCharsMax = 1 << 22;

    /// <summary>
    /// The maximum nesting depth of collections in a history file. Deeper values are rejected, because the reader is recursive.
    /// </summary>
    public const int NestingMax = 64;

    /// <summary>
    /// The maximum number of operations in a history file; a file with more is rejected. Checking even this many would take too long for a
    /// test.
    /// </summary>
    public const int FileOperationsMax = 1 << 24;

    /// <summary>
    /// The most 8-byte words for the visited states of one search, which share one array. At the limit, the verdict is undecided.
    /// </summary>
    public const int ConfigurationWordsMax = 1 << 29;

    /// <summary>
    /// The bytes per operation that count against the memory budget, for the arrays and tables of a search or a specialized checker.
    /// </summary>
    public const int OperationBytes = 96;

    /// <summary>
    /// The bytes per operation of a file that count against the memory budget, besides its values. They cover its entry in a growing list,
    /// and the two copies that are made to check it against a model.
    /// </summary>
    public const int FileOperationBytes = 512;

    /// <summary>
    /// The bytes per character that count against the memory budget while an event is parsed. In the worst case, a list of digits, every
    /// two characters make an object.
    /// </summary>
    public const int EventBytesPerChar = 32;

    /// <summary>The maximum number of steps of a controlled run that are kept for its report. Later ones are left out.</summary>
    public const int TraceStepsMax = 50_000;

    /// <summary>
    /// The maximum number of operations that a timeline draws around the failure, so that the page stays usable in a browser.
    /// </summary>
    public const int TimelineOperationsMax = 2_000;

    /// <summary>The maximum number of operations in each list of an explanation. Earlier ones are left out.</summary>
    public const int ExplainedOperationsMax = 25;

    /// <summary>The maximum number of characters of a value in a report. The middle of a longer one is left out.</summary>
    public const int ValueCharsMax = 400;

    /// <summary>
    /// The number of steps of a short search. Each partition (independent part of the object) first gets only this many, so that a slow one
    /// cannot hide a failure in another. The trial searches for a report use it too.
    /// </summary>
    public static long QuickSteps(int operations) => 100_000 + (100L * operations);
}
