namespace Wetware.Tooling;

/// <summary>The folder with the test data that other projects publish. tests/README.md lists its content.</summary>
internal static class ConformanceFolder
{
    public const string Variable = "WW_CONFORMANCE";

    /// <summary>The root folder of the repository, which contains Native.sln.</summary>
    public static string Root { get; } = FindRoot();

    /// <summary>The folder that the variable names, or else <c>../shared/conformance</c>. It need not exist.</summary>
    public static string FullPath { get; } =
        Path.GetFullPath(Environment.GetEnvironmentVariable(Variable) is { Length: > 0 } named ? named : "../shared/conformance", Root);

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
