using Wetware.Protocol.Machines;

namespace Wetware.Host.Replication;

/// <summary>Tells for which machine a request or an entry is. Neither the wire nor the log has a field for that.</summary>
internal static class MachineKinds
{
    public static MachineKind Of(ReadOnlySpan<byte> bytes) => MachineRequest.IsIn(bytes) ? MachineKind.Application : MachineKind.BuiltIn;
}
