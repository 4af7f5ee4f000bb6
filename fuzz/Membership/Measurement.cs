namespace Wetware.Fuzz.Membership;

/// <summary>A row in the table of measurements.</summary>
/// <param name="What">The measured operation.</param>
/// <param name="Value">The result with its unit.</param>
/// <param name="Limit">The maximum with its unit.</param>
internal sealed record Measurement(string What, string Value, string Limit);
