using System.Globalization;

namespace Wetware.Cli.Locks;

/// <summary>Finds the descendants that have made process groups of their own, as <c>timeout</c> does. Only Linux lists them.</summary>
internal static class ProcessTree
{
    /// <summary>Adds to <c>groups</c> the process group of each process whose parent belongs to a group in that set.</summary>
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
                // The process has ended, or this user may not see it.
            }
        }

        return all;
    }
}
