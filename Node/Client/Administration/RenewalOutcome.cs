namespace Wetware.Client;

/// <summary>What has become of a renewed certificate.</summary>
/// <param name="State">How far it has come.</param>
/// <param name="Reason">Why it has not come further; empty if it is in use.</param>
internal sealed record RenewalOutcome(RenewalState State, string Reason = "");
