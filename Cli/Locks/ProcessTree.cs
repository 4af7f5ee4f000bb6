using System.Globalization;

namespace Wetware.Cli.Locks;

/// <summary>Finds the descendants that have made process groups of their own, as <c>timeout</c> does. Only Linux lists them.</summary>
internal static class ProcessTree
{
    /// <summary>Adds the groups of all processes whose parents are in one of the groups.</summary>
    public static void Expand(HashSet<int> groups)
    {
        var all = Read();
        for (var known = 0; known != groups.Count; )
        {
            known = groups.Count;
            foreach (var (parent, group) in all.Values)
            {
                if (group > 1 && group != Posix.OwnGroup() && groups.Contains(all.GetValueOrDefault(parent).Group))
                {
                    groups.Add(group);
                }
            }
        }
    }

    private static Dictionary<int, (int Parent, int Group)> Read()
    {
        var all = new Dictionary<int, (int Parent, int Group)>();
        foreach (var folder in OperatingSystem.IsLinux() ? Directory.GetDirectories("/proc") : [])
        {
            try
            {
                if (
                    int.TryParse(Path.GetFileName(folder), CultureInfo.InvariantCulture, out var process)
                    && File.ReadAllText(folder + "/stat").Split(") ")[^1].Split(' ') is [_, var parent, var group, ..]
                )
                {
                    all[process] = (int.Parse(parent, CultureInfo.InvariantCulture), int.Parse(group, CultureInfo.InvariantCulture));
                }
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
            {
                // It has ended, or is hidden.
            }
        }

        return all;
    }
}
