namespace Wetware.Linearizability;

/// <summary>A history is not linearizable or is undecided, or a generated program threw or hung. The message is the report.</summary>
/// <param name="message">The report.</param>
/// <param name="innerException">What the code under test threw.</param>
public class LinearizabilityException(string message, Exception? innerException = null) : Exception(message, innerException)
{
    /// <summary>The check that failed; null if the program failed in another way.</summary>
    public CheckResult? Result { get; init; }

    /// <summary>The seed that generates the same programs again; null for a recorded history.</summary>
    public ulong? Seed { get; init; }

    /// <summary>The number of calls in the shrunk program; zero for a recorded history.</summary>
    public int Calls { get; init; }

    /// <summary>What the threads did, step by step, with source lines; null unless the schedule was controlled.</summary>
    public string? Interleaving { get; init; }
}
