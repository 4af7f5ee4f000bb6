using Wetware.Protocol.Machines;

namespace Wetware.Host.Replication;

/// <summary>
/// Determines from the first bytes of a request or an entry whether it is for the queue state or for the application's state machine.
/// Neither the wire format nor the log has a field for that.
/// </summary>
internal static class RequestTargets
{
    public static RequestTarget Of(ReadOnlySpan<byte> bytes) =>
        MachineRequest.IsIn(bytes) ? RequestTarget.Application : RequestTarget.BuiltIn;
}
