namespace Wetware.Protocol.Members;

/// <summary>The result of an order: an operator's request to change the members of a Raft group.</summary>
/// <param name="Kind">The kind of result.</param>
/// <param name="Reason">What it waits for, or why it was refused; empty if it is done.</param>
internal readonly record struct Verdict(VerdictKind Kind, string Reason)
{
    /// <summary>The requested change is complete.</summary>
    public static Verdict Done { get; } = new(VerdictKind.Done, "");

    /// <summary>The change must wait for something else, so the caller should repeat the order.</summary>
    public static Verdict Waits(string reason) => new(VerdictKind.Waits, reason);

    /// <summary>The order cannot be carried out.</summary>
    public static Verdict Refused(string reason) => new(VerdictKind.Refused, reason);
}
