namespace Wetware.Compiler.Emit;

/// <summary>A file to write.</summary>
/// <param name="Path">Relative to the output folder.</param>
/// <param name="Text">Its whole text.</param>
internal sealed record GeneratedFile(string Path, string Text)
{
    /// <summary>The full names of the types at its top level.</summary>
    public IReadOnlyList<string> Types { get; init; } = [];

    /// <summary>Writes the file below a folder, and returns its path.</summary>
    public string WriteTo(string folder)
    {
        var path = System.IO.Path.Combine(folder, Path);
        new FileInfo(path).Directory!.Create();
        File.WriteAllText(path, Text);
        return path;
    }

    // The types follow from the text, and their list would be compared by reference.
    public bool Equals(GeneratedFile? other) => Path == other?.Path && Text == other.Text;

    public override int GetHashCode() => HashCode.Combine(Path, Text);
}
