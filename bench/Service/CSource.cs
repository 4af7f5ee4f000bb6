using Wetware.Bench.Brokers;
using Wetware.Fuzz.Processes;

namespace Wetware.Bench.Service;

/// <summary>The embedded C programs that slow down a disk or a link.</summary>
internal static class CSource
{
    public static bool CanCompile => OperatingSystem.IsLinux() && Servers.IsInstalled("cc");

    /// <summary>Compiles one into a new folder, and returns the path of the result.</summary>
    public static string Compile(string name, string folder, params string[] options)
    {
        var path = Path.Combine(Directory.CreateDirectory(folder).FullName, name);
        using var text = new StreamReader(typeof(CSource).Assembly.GetManifestResourceStream($"{name}.c")!);
        File.WriteAllText($"{path}.c", text.ReadToEnd());
        Shell.Run("cc", ["-O2", .. options, "-o", path, $"{path}.c"]);
        return path;
    }
}
