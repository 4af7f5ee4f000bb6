using System.ComponentModel;

namespace Wetware.AspNetCore.Api.Contracts;

/// <summary>A key with its value.</summary>
internal sealed record KeyItem(string Key, ulong Revision) : Content
{
    public DateTimeOffset? Expires { get; init; }
}

internal sealed record KeyPage(
    IReadOnlyList<KeyItem> Keys,
    [property: Description("A watch from the next revision misses no change.")] ulong Revision
)
{
    [Description("The parameter after for the next page; absent on the last one.")]
    public string? Next { get; init; }
}

internal sealed record KeyRevision(ulong Revision);
