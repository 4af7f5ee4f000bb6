namespace Wetware.Capnp.Json;

/// <summary>How JSON identifies the active member of a union.</summary>
/// <param name="TagName">The property that contains the member's name.</param>
/// <param name="ValueName">The property that contains the member's value; null if that property is named after the member.</param>
internal sealed record JsonDiscriminator(string TagName, string? ValueName);
