namespace Wetware.Wasm.Wasi;

/// <summary>The result of a read or write on a guest's socket.</summary>
internal enum SocketState
{
    /// <summary>Bytes were transferred.</summary>
    Done,

    /// <summary>No byte could be transferred now. The socket raises its <c>Changed</c> event when a retry may succeed.</summary>
    WouldBlock,

    /// <summary>The other side is closed: no more data can be read, and written data would be lost.</summary>
    Closed,
}
