namespace Wetware.Cli.Tests.Programs;

/// <summary>Programs that a machine may not have.</summary>
internal static class Tools
{
    /// <summary>Returns the path of a program, or skips the test.</summary>
    public static string Require(string name)
    {
        var folders = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator);
        var path = folders.Select(folder => Path.Combine(folder, name)).FirstOrDefault(File.Exists);
        Assert.SkipWhen(path is null, $"needs {name}");
        return path;
    }

    /// <summary>Skips the test without a program, except in CI, where its start then fails.</summary>
    public static void RequireInCi(string name)
    {
        if (Environment.GetEnvironmentVariable("CI") != "true")
        {
            Require(name);
        }
    }
}
