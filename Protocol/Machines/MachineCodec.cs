using Wetware.Core;
using Wetware.Protocol.Health;
using Wetware.Protocol.Wire;

namespace Wetware.Protocol.Machines;

/// <summary>Converts the descriptions of state machines to and from their wire form.</summary>
internal static class MachineCodec
{
    public static void Write(MachineService.Machine.Builder wire, MachineInfo machine)
    {
        wire.SetName(machine.Name);
        wire.SetFormerName(machine.FormerName ?? "");
        (wire.Group, wire.Version) = (machine.Group.Value, (uint)machine.Version);
        var replicas = wire.InitReplicas(machine.Replicas.Count);
        for (var i = 0; i < machine.Replicas.Count; i++)
        {
            Write(replicas[i], machine.Replicas[i]);
        }
    }

    public static void Write(MachineService.Replica.Builder wire, MachineReplicaInfo replica)
    {
        (wire.Node, wire.IsLeader, wire.Version) = (replica.Node.Value, replica.IsLeader, (uint)replica.Version);
        (wire.Applied, wire.Commands, wire.Bytes) = (replica.Applied.Value, replica.Commands, (ulong)replica.Bytes);
        wire.SetTrouble(replica.Trouble);
        wire.Build = replica.Build;
        wire.Condition = (ushort)(replica.Condition ?? 0);
        wire.Severity = (byte)replica.Severity;
    }

    public static MachineInfo Read(MachineService.Machine.Reader wire)
    {
        var replicas = new List<MachineReplicaInfo>();
        foreach (var replica in wire.Replicas)
        {
            replicas.Add(Read(replica));
        }

        return new(wire.Name.ToString(), new GroupId(wire.Group), (int)wire.Version, replicas)
        {
            FormerName = wire.FormerName.ToString() is { Length: > 0 } former ? former : null,
        };
    }

    public static MachineReplicaInfo Read(MachineService.Replica.Reader wire) =>
        new(new NodeId(wire.Node))
        {
            IsLeader = wire.IsLeader,
            Version = (int)wire.Version,
            Applied = new LogIndex(wire.Applied),
            Commands = wire.Commands,
            Bytes = (long)wire.Bytes,
            Trouble = wire.Trouble.ToString(),
            Build = wire.Build,
            Condition = wire.Condition != 0 ? (ConditionKind)wire.Condition : null,
            Severity = (ConditionSeverity)wire.Severity,
        };
}
