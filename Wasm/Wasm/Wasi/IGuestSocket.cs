namespace Wetware.Wasm.Wasi;

/// <summary>
/// The host's side of a guest's only socket, which the guest uses through the functions that it imports from the module "ww". All methods
/// are called on the guest's thread and must not block. The host raises <see cref="Changed"/>, from any thread, when an operation that
/// returned WouldBlock may succeed.
/// </summary>
internal interface IGuestSocket
{
    /// <summary>Raised when the socket may have become readable, writable or closed.</summary>
    event Action? Changed;

    /// <summary>Whether a read would not return WouldBlock.</summary>
    bool CanRead { get; }

    /// <summary>Whether a write would not return WouldBlock.</summary>
    bool CanWrite { get; }

    /// <summary>Called when the guest reads. Copies the available bytes into the guest's buffer.</summary>
    SocketState Read(Span<byte> destination, out int count);

    /// <summary>Called when the guest writes. Takes bytes from the guest's buffer, which is valid only during the call.</summary>
    SocketState Write(ReadOnlySpan<byte> source, out int count);

    /// <summary>Called when the guest closed its side or exited.</summary>
    void Close();
}
