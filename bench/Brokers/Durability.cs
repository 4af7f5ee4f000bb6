namespace Wetware.Bench.Brokers;

/// <summary>What a rival has synced when it acknowledges, as far as its running servers have confirmed that.</summary>
internal sealed record Durability(string Label)
{
    /// <summary>The benchmark could not confirm the mode.</summary>
    public static Durability Unchecked { get; } = new("sync unchecked");

    public static Durability None { get; } = new("not synced");

    /// <summary>One server has synced, and another one has received the write.</summary>
    public static Durability Primary { get; } = new("primary synced");

    public static Durability Majority { get; } = new("synced");

    /// <summary>The heading of a rival's column.</summary>
    public string Describe(string system, string version) => $"{system} {version}, {Label}";
}
