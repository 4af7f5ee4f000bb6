using Wetware.Tooling.Processes;

namespace Wetware.Types.Tests;

/// <summary>
/// The assemblies of earlier releases. They are in a folder for each release, within the one that <c>WW_RELEASES</c> names, or else within
/// <c>artifacts/releases</c>. A missing release is packed from its commit.
/// </summary>
internal static class Releases
{
    private static readonly Lock s_packing = new();
    private static readonly Dictionary<string, string> s_commits = new(StringComparer.Ordinal)
    {
        ["0.7.0"] = "bebc1ca4",
        ["0.8.0"] = "4c145572",
        ["0.9.0"] = "d4307e80e",
    };

    public static string FolderOf(string release)
    {
        var releases = Environment.GetEnvironmentVariable("WW_RELEASES") ?? Path.Combine(Build.Folder, "..", "..", "artifacts", "releases");
        var folder = Path.GetFullPath(Path.Combine(releases, release));
        lock (s_packing)
        {
            if (!Directory.Exists(folder))
            {
                var packed = ChildProcess.Run("bash", [Path.Combine(Build.Folder, "release"), s_commits[release], folder]);
                Assert.True(packed.Code == 0, packed.Output + packed.Error);
            }
        }

        return folder;
    }
}
