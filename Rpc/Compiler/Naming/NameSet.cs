namespace Wetware.Compiler.Naming;

/// <summary>
/// The used names of a C# scope. The first caller that asks for a name gets it unchanged. Later callers get it with underscores appended.
/// </summary>
internal sealed class NameSet(IEnumerable<string> reserved)
{
    private readonly HashSet<string> _taken = new(reserved, StringComparer.Ordinal);

    /// <summary>Returns the name, or the first free one that is derived from it, and marks it as used.</summary>
    /// <param name="name">The wanted name.</param>
    /// <param name="suffixes">
    /// The name must also be free with each of these suffixes appended, and those combinations are marked as used too.
    /// </param>
    public string Take(string name, params string[] suffixes)
    {
        while (_taken.Contains(name) || Array.Exists(suffixes, suffix => _taken.Contains(name + suffix)))
        {
            name += "_";
        }

        _taken.UnionWith([name, .. suffixes.Select(suffix => name + suffix)]);
        return name;
    }

    /// <summary>Reserves a C# name for a schema's type parameter, together with its variants that end in Reader and Builder.</summary>
    public string TakeTypeParameter(string name) =>
        Take(Identifiers.Pascal(name) is not "T" and var plain ? "T" + plain : "T", "Reader", "Builder");
}
