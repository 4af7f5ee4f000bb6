using Wetware.Queue;

namespace Wetware.Host.Services.Members;

/// <summary>Names the damaged messages and values in a backup.</summary>
internal static class BackupDamage
{
    /// <summary>Those of a group that get a line each.</summary>
    private const int NamedMax = 16;

    /// <summary>One line for each that the machine knows, and one for the number of the rest.</summary>
    public static List<string> WarningsOf(QueueMachine machine)
    {
        var repair = machine.Repair;
        List<string> lines = [.. repair.List(0, NamedMax).Select(static damaged => $"{damaged.Name} is damaged in the backup")];
        if (repair.Count > NamedMax)
        {
            lines.Add($"at least {repair.Count - NamedMax} more messages and values are damaged in the backup");
        }

        return lines;
    }
}
