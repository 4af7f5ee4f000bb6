namespace Wetware.Crawler;

/// <summary>The header lines of a response. Each character of a value stands for one byte. The case of names does not matter.</summary>
/// <param name="Lines">The names and values.</param>
public sealed record ResponseHeaders(IReadOnlyList<(string Name, string Value)> Lines)
{
    /// <summary>No headers.</summary>
    public static ResponseHeaders None { get; } = new([]);

    /// <summary>The first value of a header, or null.</summary>
    public string? this[string name] => All(name).FirstOrDefault();

    /// <summary>The value of each line of a header.</summary>
    public IEnumerable<string> All(string name)
    {
        for (var at = 0; at < Lines.Count; at++)
        {
            if (Lines[at].Name.Equals(name, StringComparison.OrdinalIgnoreCase))
            {
                yield return Lines[at].Value;
            }
        }
    }

    internal bool ForbidsSniffing => "nosniff".Equals(this["X-Content-Type-Options"], StringComparison.OrdinalIgnoreCase);

    internal string Joined(string name) => string.Join(", ", All(name));
}
