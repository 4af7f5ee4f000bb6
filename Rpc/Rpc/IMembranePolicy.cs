namespace Wetware.Rpc;

/// <summary>
/// Decides which calls may cross a <see cref="Membrane"/>: a boundary that wraps every capability that passes between the objects inside it
/// and the code outside.
/// </summary>
public interface IMembranePolicy
{
    /// <summary>Checks a call from outside to an object inside.</summary>
    /// <exception cref="RpcException">The call is not allowed. The caller receives this exception.</exception>
    void Inbound(ulong interfaceId, ushort methodId);

    /// <summary>Checks a call from inside to an object outside.</summary>
    /// <exception cref="RpcException">The call is not allowed. The caller receives this exception.</exception>
    void Outbound(ulong interfaceId, ushort methodId);
}
