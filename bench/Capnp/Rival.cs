using Wetware.Tooling.Processes;

namespace Wetware.Bench.Capnp;

/// <summary>
/// Builds programs against the C++ implementation of Cap'n Proto. The script bench/Rpc/Cpp/build chooses its release, and prints which.
/// </summary>
internal static class Rival
{
    private const string Script = "bench/Rpc/Cpp/build";

    /// <summary>The path of the built program. If it cannot be built, prints a note and returns null.</summary>
    /// <param name="source">The path of the C++ source file, relative to the root of the repository.</param>
    /// <param name="schemas">Names in the folder of schemas.</param>
    public static string? Build(string source, params string[] schemas)
    {
        var root = AppContext.BaseDirectory;
        while (root is not null && !File.Exists(Path.Combine(root, Script)))
        {
            root = Path.GetDirectoryName(root);
        }

        if (root is null || !OperatingSystem.IsLinux())
        {
            Console.WriteLine("C++: skipped, it needs Linux and the sources");
            return null;
        }

        var start = ChildProcess.Describe("bash", [Script, source, .. schemas]);
        start.WorkingDirectory = root;
        var build = ChildProcess.Run(start);
        var path = build.Output.Trim();

        // The script's standard error names the C++ release, or says why none was found. It is printed with the results.
        Console.Write(build.Error);
        if (build.Code != 0)
        {
            Console.WriteLine("C++: skipped");
            return null;
        }

        return path;
    }
}
