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
            foreach (var (parent, group, _) in all.Values)
            {
                if (group > 1 && group != Posix.OwnGroup() && groups.Contains(all.GetValueOrDefault(parent).Group))
                {
                    groups.Add(group);
                }
            }
        }
    }

    /// <summary>
    /// The groups of the orphans that this process has adopted, such as that of <c>timeout 9 job &amp;</c> after its shell has ended. A daemon
    /// has a session of its own, and is left out.
    /// </summary>
    public static IEnumerable<int> FindAdopted()
    {
        var all = Read();
        var own = all.GetValueOrDefault(Environment.ProcessId);
        return all
            .Values.Where(one =>
                one.Parent == Environment.ProcessId && one.Session == own.Session && one.Group > 1 && one.Group != own.Group
            )
            .Select(static one => one.Group);
    }

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);

    private static Dictionary<int, (int Parent, int Group, int Session)> Read()
    {
        var all = new Dictionary<int, (int Parent, int Group, int Session)>();
        foreach (var folder in OperatingSystem.IsLinux() ? Directory.GetDirectories("/proc") : [])
        {
            try
            {
                if (
                    int.TryParse(Path.GetFileName(folder), CultureInfo.InvariantCulture, out var process)
                    && File.ReadAllText(folder + "/stat").Split(") ")[^1].Split(' ') is [_, var parent, var group, var session, ..]
                )
                {
                    all[process] = (Number(parent), Number(group), Number(session));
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
