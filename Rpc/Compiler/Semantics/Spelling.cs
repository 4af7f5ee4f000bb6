namespace Wetware.Compiler.Semantics;

/// <summary>Suggests a name for one that is not defined.</summary>
internal static class Spelling
{
    /// <summary>A suggestion to append to an error message; empty if no known name is similar.</summary>
    public static string Advice(string wrong, IEnumerable<string>? known)
    {
        var meant = wrong.ToUpperInvariant() switch
        {
            "STRING" => "Text",
            "BYTES" => "Data",
            "INT" => "Int32",
            "LONG" => "Int64",
            "DOUBLE" => "Float64",
            "BOOLEAN" => "Bool",
            "OBJECT" => "AnyPointer",
            _ => wrong,
        };
        var best = known?.MinBy(name => Difference(name, meant));
        return best is not null && Difference(best, meant) <= Math.Min(2, meant.Length / 2) ? $"; did you mean '{best}'?" : "";
    }

    // A cheap edit distance: the length of the longer name without the prefix and suffix that both share, ignoring case.
    private static int Difference(string left, string right)
    {
        (left, right) = (left.ToUpperInvariant(), right.ToUpperInvariant());
        var start = left.AsSpan().CommonPrefixLength(right);
        var end = left[start..].Reverse().Zip(right[start..].Reverse()).TakeWhile(pair => pair.First == pair.Second).Count();
        return Math.Max(left.Length, right.Length) - start - end;
    }
}
