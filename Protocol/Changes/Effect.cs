using Wetware.Protocol.Health;

namespace Wetware.Protocol.Changes;

/// <summary>One consequence of an operator's change to the cluster.</summary>
/// <param name="Kind">What happens.</param>
/// <param name="Severity">
/// Critical if the change opens the cluster to everyone, ends a majority, or destroys the last copy of some data.
/// </param>
/// <param name="Subject">What it happens to: a kind of object and its name, such as <c>group 2</c> or <c>program store</c>.</param>
/// <param name="Message">A sentence for people. The wording can change in any release.</param>
public sealed record Effect(EffectKind Kind, ConditionSeverity Severity, string Subject, string Message)
{
    /// <summary>How an operator can avoid it; empty if there is nothing to do.</summary>
    public string Remedy { get; init; } = "";
}
