namespace Wetware.Linearizability.Races;

/// <summary>
/// Classifies a member of the base library, by its name, as reading or changing its object. A member that is not known to be a read counts
/// as a write. The constants are pseudo-members that say how a call uses an argument.
/// </summary>
internal static class MemberNames
{
    /// <summary>The prefix of a member's name if the member is called without virtual dispatch, so that overrides do not apply.</summary>
    public const string OfBase = "base.";

    public const string Enumerated = "GetEnumerator";
    public const string Written = "Write";

    /// <summary>The call asks for the argument's count. That is harmless for a collection, but runs a lazy query.</summary>
    public const string Counted = "get_Count";

    /// <summary>The call reads the argument and the values of its properties, as a serializer does.</summary>
    public const string Serialized = "ToJson";

    /// <summary>The call reads the object as a part of one of its operands. See <see cref="Parts.ExposedBy"/>.</summary>
    public const string AsPart = "get_Part";

    /// <summary>The call invokes a delegate, whose target may be a method of the base library.</summary>
    public const string Invoked = "Invoke";

    /// <summary>Members that cannot race: they read one word or immutable state, or are thread-safe.</summary>
    private static readonly string[] s_harmless = Words(
        "get_Count get_Length get_Capacity get_Comparer get_Keys get_Values get_Current get_SyncRoot get_IsReadOnly get_IsSynchronized "
            + "get_IsFixedSize get_Can get_Encoding get_NewLine get_FormatProvider get_HashSize get_Options get_UnorderedItems add_ remove_ "
            + "GetType GetHashCode Equals AsReadOnly GetAlternateLookup TryGetAlternateLookup Finalize"
    );

    /// <summary>Members that write, although their names begin like those of reads.</summary>
    private static readonly string[] s_writes = Words(
        "GetHashAndReset TryGetHashAndReset GetOrAdd GetOrCreate GetValueRefOrAddDefault GetSpan GetMemory GetBytes GetChars GetItems "
            + "GetHexString"
    );

    private static readonly string[] s_reads = Words(
        "get_ Get TryGet Contains Is Has Find IndexOf LastIndexOf BinarySearch Exists TrueForAll ForEach ConvertAll To Peek TryPeek "
            + "Compare Clone DeepClone DeepEquals CopyTo TryCopyTo As Slice Overlaps SetEquals Create Element Elements Attribute Attributes "
            + "Descendant Descendants Ancestors Annotation Annotations Nodes Select WriteTo WriteContentTo Save Match Matches Format "
            + "TryFormat Can Evaluate Validate Verify Lookup Deconstruct EnsureSuccessStatusCode Encrypt Decrypt TryEncrypt TryDecrypt "
            + "WriteXml Export TryExport Check Count Enumerate"
    );

    public static Use UseOf(string member) =>
        Has(s_harmless, member) ? Use.None
        : Has(s_reads, member) && !Has(s_writes, member) ? Use.Read
        : Use.Write;

    public static string[] Words(string text) => text.Split(' ');

    /// <summary>Whether the member starts with one of these words: <c>To</c> fits <c>ToList</c>, but not <c>Touch</c>.</summary>
    public static bool Has(string[] starts, string member) =>
        Array.Exists(starts, start =>
            member.StartsWith(start, StringComparison.Ordinal)
            && (member.Length == start.Length || start[^1] == '_' || !char.IsLower(member[start.Length]))
        );
}
