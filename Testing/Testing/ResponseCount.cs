namespace Wetware.Testing;

/// <summary>How often a simulated host has answered with one HTTP status.</summary>
/// <param name="Host">The name of the host.</param>
/// <param name="Status">The status, such as 200.</param>
/// <param name="Count">The number of responses.</param>
public sealed record ResponseCount(string Host, int Status, int Count);
