namespace Wetware.Architecture.Tests.Code;

/// <summary>The C# files of this repository, without generated ones.</summary>
internal static class Sources
{
    private static readonly string[] Built = ["bin", "obj"];

    /// <summary>The folder of the solution.</summary>
    public static string Root { get; } = FindRoot();

    /// <summary>Every source file, read once for all tests.</summary>
    public static IReadOnlyList<SourceFile> All { get; } =
    [
        .. Files(Root)
            .Where(path => !path.EndsWith(".g.cs", StringComparison.Ordinal))
            .Select(path => new SourceFile(Path.GetRelativePath(Root, path).Replace('\\', '/'), File.ReadAllText(path))),
    ];

    private static IEnumerable<string> Files(string folder) =>
        Directory
            .EnumerateDirectories(folder)
            .Where(inner => Path.GetFileName(inner) is var name && !name.StartsWith('.') && !Built.Contains(name))
            .SelectMany(Files)
            .Concat(Directory.EnumerateFiles(folder, "*.cs"))
            .Order(StringComparer.Ordinal);

    private static string FindRoot()
    {
        var folder = AppContext.BaseDirectory;
        while (!File.Exists(Path.Combine(folder, "Native.sln")))
        {
            folder = Path.GetDirectoryName(folder) ?? throw new DirectoryNotFoundException("No folder above the tests holds Native.sln.");
        }

        return folder;
    }
}
