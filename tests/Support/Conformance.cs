using Wetware.Tooling;

namespace Wetware.Testing;

/// <summary>Finds the test data that other projects publish.</summary>
internal static class Conformance
{
    /// <inheritdoc cref="ConformanceFolder.Root"/>
    public static string Root => ConformanceFolder.Root;

    /// <summary>The full path of a file or folder of the data, which need not exist.</summary>
    public static string PathOf(string relative) => Path.Combine(ConformanceFolder.FullPath, relative);

    /// <summary>
    /// Like <see cref="PathOf"/>, but skips the running test if it is missing. In CI, missing data fails the test if the conformance folder
    /// exists.
    /// </summary>
    public static string Require(string relative)
    {
        var path = PathOf(relative);
        var isWaived = (Environment.GetEnvironmentVariable("WW_CONFORMANCE_ABSENT") ?? "").Split(' ').Contains(relative);
        var isRequired = !isWaived && Environment.GetEnvironmentVariable("CI") == "true" && Directory.Exists(ConformanceFolder.FullPath);
        Assert.True(Path.Exists(path) || !isRequired, $"the conformance data lacks {path}");
        Assert.SkipUnless(Path.Exists(path), $"{path} is absent; see {ConformanceFolder.Variable} in tests/README.md");
        return path;
    }
}
