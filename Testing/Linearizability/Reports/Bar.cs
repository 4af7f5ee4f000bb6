namespace Wetware.Linearizability.Reports;

/// <summary>An operation in a report, which the timeline draws as a bar.</summary>
/// <param name="Name">Where to find it: its line in the history file, or else its position in the history.</param>
/// <param name="Client">The caller.</param>
/// <param name="Text">Its input and output.</param>
/// <param name="Invoked">When it began.</param>
/// <param name="Returned">When it returned; null if its outcome is unknown.</param>
internal sealed record Bar(string Name, int Client, string Text, long Invoked, long? Returned)
{
    /// <summary>Whether it certainly took no effect.</summary>
    public bool HasFailed { get; init; }

    /// <summary>The operation's position in the valid order, from 1; zero if it is not in that order.</summary>
    public int Place { get; init; }

    /// <summary>The model's state after the operation; empty if the operation is not in the valid order.</summary>
    public string State { get; init; } = "";

    /// <summary>
    /// What is wrong with the operation. It is set only for the culprit, the first operation that no valid order explains.
    /// </summary>
    public string? Fault { get; init; }
}
