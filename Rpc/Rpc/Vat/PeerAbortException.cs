namespace Wetware.Rpc.Vat;

/// <summary>The peer aborted the connection, because this side made an error.</summary>
internal sealed class PeerAbortException(RpcException reason) : Exception(reason.Message, reason);
