namespace Wetware.Types.Driver;

/// <summary>The ways by which a value gets from one process to another.</summary>
internal enum Entrance
{
    Message,
    Command,
    Query,
    Reply,
    Answer,
    Publish,
    Snapshot,

    /// <summary>The snapshot of a state that has a cycle, so that all its objects get ids.</summary>
    GraphSnapshot,
}

/// <summary>One value at one entrance, as its sender or its receiver has seen it.</summary>
/// <param name="Case">A static class with <c>Make(int, string)</c> and <c>Probe(value, int, string)</c>.</param>
/// <param name="Number">The first argument of both.</param>
/// <param name="Text">The second.</param>
/// <param name="Entrance">The entrance.</param>
internal sealed record Passage(string Case, int Number, string Text, Entrance Entrance)
{
    public byte[] Bytes { get; set; } = [];

    public byte[] Headers { get; set; } = [];

    /// <summary>Null if the value has passed.</summary>
    public string? Refusal { get; set; }

    public List<string> Warnings { get; set; } = [];

    /// <summary>The fields of the value and the results of its probes, by their paths.</summary>
    public Dictionary<string, string> Seen { get; set; } = [];

    /// <summary>What replicas compare: the checksum of the results, and the hashes of the members by their ids.</summary>
    public Dictionary<string, ulong> Hashes { get; set; } = [];

    /// <summary>Whether a constructor has got an argument that no value has.</summary>
    public bool HasInvented { get; set; }
}
