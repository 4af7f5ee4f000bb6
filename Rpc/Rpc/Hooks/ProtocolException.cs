namespace Wetware.Rpc.Hooks;

/// <summary>
/// The peer broke a rule of the protocol. Its connection is aborted with this reason. Other connections are not affected.
/// </summary>
internal sealed class ProtocolException(string message) : Exception(message);
