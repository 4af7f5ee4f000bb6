namespace Wetware.Cli.Tests.Programs;

/// <summary>Programs that might not be installed on the host.</summary>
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

    /// <summary>Skips the test if a program is missing, except in CI. There, the test fails when it starts the program.</summary>
    public static void RequireInCi(string name)
    {
        if (Environment.GetEnvironmentVariable("CI") != "true")
        {
            Require(name);
        }
    }
}
