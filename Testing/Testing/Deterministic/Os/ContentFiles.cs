namespace Wetware.Testing.Deterministic.Os;

/// <summary>
/// The real files that are deployed with a program. Each is copied to a simulated disk when the program first asks for it.
/// </summary>
/// <param name="Folders">The real folders that hold the files. A file is taken from the first folder that has it.</param>
/// <param name="IsAll">
/// If true, all files are deployed, except the folders ww-data, tmp, bin and obj. If false, only appsettings*.json and wwwroot are.
/// </param>
internal sealed record ContentFiles(string[] Folders, bool IsAll)
{
    /// <summary>
    /// The name of a node's default data folder. It is never deployed, although a real node may have left one beside the program.
    /// </summary>
    public const string DataFolder = "ww-data";

    /// <summary>
    /// The real file or folder for a path that is relative to the root of the simulated disk; null if nothing is deployed there.
    /// </summary>
    public string? Find(string relative)
    {
        var top = relative.Split('/')[0];
        var isSetting = top.StartsWith("appsettings", StringComparison.Ordinal) && top.EndsWith(".json", StringComparison.Ordinal);
        return isSetting || top == "wwwroot" || (IsAll && top is not (DataFolder or "tmp" or "bin" or "obj"))
            ? Folders.Select(folder => Path.Combine(folder, relative)).FirstOrDefault(Path.Exists)
            : null;
    }

    /// <summary>The names in the real folders that correspond to a folder of the simulated disk.</summary>
    public IEnumerable<string> List(string relative) =>
        Folders
            .Select(folder => Path.Combine(folder, relative))
            .Where(Directory.Exists)
            .SelectMany(Directory.GetFileSystemEntries)
            .Select(static path => Path.GetFileName(path))
            .Order(StringComparer.Ordinal);
}
