using Wetware.Protocol.Machines;

namespace Wetware.Host.Replication;

/// <summary>
/// Determines from its first bytes which state machine a request or an entry is for. Neither the wire format nor the log has a field for
/// that.
/// </summary>
internal static class RequestTargets
{
    public static RequestTarget Of(ReadOnlySpan<byte> bytes) =>
        MachineRequest.IsIn(bytes) ? RequestTarget.Application : RequestTarget.BuiltIn;
}
