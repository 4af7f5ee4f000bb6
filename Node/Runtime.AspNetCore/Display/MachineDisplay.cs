using Wetware.Protocol.Health;
using Wetware.Protocol.Machines;

namespace Wetware.AspNetCore.Display;

/// <summary>State machines, as the dashboard and <c>ww</c> show them.</summary>
internal static class MachineDisplay
{
    /// <summary>A machine as an object for JSON.</summary>
    public static object Row(MachineInfo machine) =>
        new
        {
            machine = machine.Name,
            formerName = machine.FormerName,
            placementGroup = machine.Group.Value,
            version = machine.Version,
            commands = Commands(machine),
            state = State(machine),
            replicas = machine.Replicas.Select(static replica => new
            {
                name = replica.Node.ToString(),
                node = replica.Node.ToFullString(),
                leader = replica.IsLeader,
                version = replica.Version,
                applied = replica.Applied.Value,
                commands = replica.Commands,
                snapshotBytes = replica.Bytes,
                trouble = replica.Severity > ConditionSeverity.Info ? replica.Trouble : null,
            }),
        };

    public static ulong Commands(MachineInfo machine) => machine.Replicas.Select(static replica => replica.Commands).DefaultIfEmpty().Max();

    public static string State(MachineInfo machine)
    {
        if (machine.Version == 0)
        {
            return "starting";
        }

        var newest = machine.Replicas.Select(static replica => replica.Version).DefaultIfEmpty().Max();
        var older = machine.Replicas.Where(replica => replica.Version < newest).Select(static replica => replica.Node).ToArray();
        string?[] troubles =
        [
            machine.Replicas.Any(static replica => replica.IsLeader) ? null : "no leader",
            newest > machine.Version && older.Length > 0 ? $"version {newest} waits for {string.Join(' ', older)}" : null,
            older.Length == 0 && machine.Replicas.Any(static replica => replica.Condition == ConditionKind.MachineUpgradeHeld)
                ? $"version {newest} waits for 'ww machine upgrade'"
                : null,
            .. from replica in machine.Replicas
            where replica.Severity > ConditionSeverity.Info
            group replica.Node by replica.Trouble into same
            select $"{string.Join(' ', same)}: {same.Key}",
        ];
        return string.Join("; ", troubles.OfType<string>().DefaultIfEmpty("ok"))
            + (machine.Replicas is [_, _] ? "; two replicas survive no failure" : "")
            + (machine.FormerName is { } former ? $"; also called '{former}'" : "");
    }
}
