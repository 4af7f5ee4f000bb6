namespace Wetware.Bench.Brokers;

/// <summary>What another system has synced to disk when it acknowledges a write, as confirmed by querying its running servers.</summary>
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
