namespace Wetware.Client.Serialization;

/// <summary>A value within a union, an option or a memory.</summary>
/// <param name="Case">The name of the case that has it; empty if the holder is no union.</param>
/// <param name="Name">Its name in the JSON of a union of F#; otherwise empty.</param>
/// <param name="Shape">Its declared type.</param>
/// <param name="Get">Reads it from its holder. Returns null if that is of another case.</param>
internal sealed record CasePart(string Case, string Name, Shape Shape, Func<object, object?> Get)
{
    /// <summary>What it adds to the path of its holder.</summary>
    public string Step => Name.Length == 0 ? "" : $".{Name}";
}
