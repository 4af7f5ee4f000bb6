namespace Wetware.Rpc.Vat;

/// <summary>
/// The peer aborted the connection, by sending an Abort message. Usually the peer has found that this side broke a rule of the protocol.
/// </summary>
internal sealed class PeerAbortException(RpcException reason) : Exception(reason.Message, reason);
