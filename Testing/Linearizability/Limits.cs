namespace Wetware.Linearizability;

/// <summary>The limits of checking, each with its unit and its reason.</summary>
internal static class Limits
{
    /// <summary>The longest event of a history file, in characters. A longer one is bad input.</summary>
    public const int EventCharsMax = 1 << 22;

    /// <summary>Nested collections in a value of a file. A deeper one is bad input, because the reader is recursive.</summary>
    public const int NestingMax = 64;

    /// <summary>Operations in one history file: more than a test can wait for.</summary>
    public const int FileOperationsMax = 1 << 24;

    /// <summary>Words of 8 bytes for the visited configurations of one search, which share an array. Then it is undecided.</summary>
    public const int ConfigurationWordsMax = 1 << 29;

    /// <summary>The bytes that a monitor or a search is charged for each operation, in its arrays and tables.</summary>
    public const int OperationBytes = 96;

    /// <summary>The bytes that an operation of a file is charged beside its values: in a growing list, and in two translations.</summary>
    public const int FileOperationBytes = 512;

    /// <summary>The bytes that a character is charged while its event is parsed. In a list of digits, two of them make an object.</summary>
    public const int EventBytesPerChar = 32;

    /// <summary>Steps of a controlled run that are kept for its report. Later ones are left out.</summary>
    public const int TraceStepsMax = 50_000;

    /// <summary>Operations drawn in a timeline, around the failure: a browser stays usable.</summary>
    public const int TimelineOperationsMax = 2_000;

    /// <summary>Operations in each list of an explanation. Earlier ones are left out.</summary>
    public const int ExplainedOperationsMax = 25;

    /// <summary>Characters of a value in a report. The middle of a longer one is left out.</summary>
    public const int ValueCharsMax = 400;

    /// <summary>Steps that a search of a partition gets before the other partitions have had their turn.</summary>
    public static long QuickSteps(int operations) => 100_000 + (100L * operations);
}
