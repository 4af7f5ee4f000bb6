namespace Wetware.Fuzz.Mutants.Generated;

/// <summary>Why the simulator does not kill a mutant. The labels are in survivors.tsv.</summary>
/// <param name="Kind">
/// "equivalent": no caller can tell it from the original. "safe": it breaks no promise of Raft or the log. "unsafe": it may.
/// </param>
/// <param name="Reason">Why the mutant is of that kind.</param>
internal sealed record Label(string Kind, string Reason)
{
    public bool IsEquivalent => Kind == "equivalent";

    public bool IsSafe => IsEquivalent || Kind == "safe";

    /// <summary>The labels by the ids of their mutants.</summary>
    /// <exception cref="MutantException">A line is invalid.</exception>
    public static Dictionary<string, Label> ReadAll() =>
        File.ReadLines(Path.Combine(Sources.Root(), "fuzz/Mutants/Generated/survivors.tsv"))
            .Where(static line => line is not ("" or ['#', ..]))
            .Select(static line =>
                line.Split('\t') is [var id, _, ("equivalent" or "safe" or "unsafe") and var kind, [_, ..] reason]
                    ? KeyValuePair.Create(id, new Label(kind, reason))
                    : throw new MutantException($"survivors.tsv has an invalid line: {line}")
            )
            .ToDictionary(StringComparer.Ordinal);
}
