namespace Wetware.Rpc;

/// <summary>Why a call failed, in terms of how the caller should react. The numbers are those of rpc.capnp's Exception.Type.</summary>
public enum RpcErrorType : ushort
{
    /// <summary>The call or the callee is faulty. Another attempt has the same result.</summary>
    Failed = 0,

    /// <summary>The callee lacks resources. A later attempt can succeed.</summary>
    Overloaded = 1,

    /// <summary>A connection that the call needs is closed. Another attempt over a new connection can succeed.</summary>
    Disconnected = 2,

    /// <summary>The callee does not implement this method. Use another method.</summary>
    Unimplemented = 3,
}
