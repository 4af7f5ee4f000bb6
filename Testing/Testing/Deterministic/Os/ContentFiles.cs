namespace Wetware.Testing.Deterministic.Os;

/// <summary>The real files that are deployed with a program. Each is copied to a simulated disk when the program first asks for it.</summary>
/// <param name="Folders">Where they are. The first that has a file wins.</param>
/// <param name="IsAll">Whether all files are deployed, or only appsettings*.json and wwwroot.</param>
internal sealed record ContentFiles(string[] Folders, bool IsAll)
{
    /// <summary>
    /// The name of a node's default data folder. It is never deployed, although a real node may have left one beside the program.
    /// </summary>
    public const string DataFolder = "ww-data";

    /// <summary>The real file or folder for a path below the mount point; null for none.</summary>
    public string? Find(string relative)
    {
        var top = relative.Split('/')[0];
        var isSetting = top.StartsWith("appsettings", StringComparison.Ordinal) && top.EndsWith(".json", StringComparison.Ordinal);
        return isSetting || top == "wwwroot" || (IsAll && top is not (DataFolder or "tmp" or "bin" or "obj"))
            ? Folders.Select(folder => Path.Combine(folder, relative)).FirstOrDefault(Path.Exists)
            : null;
    }

    /// <summary>The names in a folder.</summary>
    public IEnumerable<string> List(string relative) =>
        Folders
            .Select(folder => Path.Combine(folder, relative))
            .Where(Directory.Exists)
            .SelectMany(Directory.GetFileSystemEntries)
            .Select(static path => Path.GetFileName(path))
            .Order(StringComparer.Ordinal);
}
