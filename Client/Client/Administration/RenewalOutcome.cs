namespace Wetware.Client;

/// <summary>The result of delivering a renewed certificate to the cluster.</summary>
/// <param name="State">How far the delivery has progressed.</param>
/// <param name="Reason">Why the delivery has not progressed further; empty if the certificate is in use.</param>
internal sealed record RenewalOutcome(RenewalState State, string Reason = "");
