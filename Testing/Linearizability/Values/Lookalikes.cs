namespace Wetware.Linearizability.Values;

/// <summary>Finds values that differ only because a class has no equality. Whether they are meant to be equal cannot be known.</summary>
internal static class Lookalikes
{
    /// <summary>The problem and its remedy if two of these unequal values have the same content; otherwise null.</summary>
    public static string? Among(IEnumerable<object?> unequal)
    {
        var (values, prints, seen) = (new Structure(), new Fingerprints(), new HashSet<ulong>());
        foreach (var value in unequal)
        {
            values.HashedByIdentity = null;
            _ = values.Hash(value);
            if (values.HashedByIdentity is { } type && !seen.Add(prints.Of(value).Hash))
            {
                return $"the class {type.Name} has no Equals, so two objects with the same content differ; make it a record, or give it Equals and GetHashCode";
            }
        }

        return null;
    }

    /// <summary>
    /// Refuses keys that have the same content but are unequal. Each would get its own state in the model, so a lost write would pass the
    /// check.
    /// </summary>
    /// <exception cref="NotSupportedException">Two unequal keys have the same content.</exception>
    public static void RefuseKeys(IEnumerable<object?> keys)
    {
        if (Among(keys) is { } problem)
        {
            throw new NotSupportedException($"the keys cannot be compared: {problem}");
        }
    }
}
