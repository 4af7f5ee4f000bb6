namespace Wetware.Testing;

/// <summary>
/// Finds test data of other projects, which is next to this repository. Tests that need it are skipped where it is missing.
/// </summary>
internal static class Conformance
{
    /// <summary>The root folder of the repository, which contains Native.sln.</summary>
    public static string Root { get; } = FindRoot();

    /// <summary>The full path of a file or folder below <c>../shared</c>. Skips the running test if it is missing.</summary>
    public static string Shared(string relative)
    {
        var path = Path.GetFullPath(Path.Combine(Root, "..", "shared", relative));
        Assert.SkipUnless(Path.Exists(path), $"../shared/{relative} is absent");
        return path;
    }

    private static string FindRoot()
    {
        for (var folder = new DirectoryInfo(AppContext.BaseDirectory); folder is not null; folder = folder.Parent)
        {
            if (File.Exists(Path.Combine(folder.FullName, "Native.sln")))
            {
                return folder.FullName;
            }
        }

        throw new InvalidOperationException("Native.sln was not found above " + AppContext.BaseDirectory);
    }
}
