namespace Wetware.Wasm.Wasi;

/// <summary>
/// The host functions that a guest imports from the module "ww": sock_read(buffer, length, &amp;count), sock_write(buffer, length,
/// &amp;count), sock_close(). Each returns an error number and never blocks. After EAGAIN, the guest waits in poll_oneoff on descriptor
/// <see cref="WasiProcess.SocketDescriptorNumber"/>. A successful read of 0 bytes means that the other side has closed.
/// </summary>
internal sealed class SocketFunctions(DescriptorTable descriptors)
{
    private const string ModuleName = "ww";

    public void Define(Imports imports) =>
        imports
            .Function(ModuleName, "sock_read", (IInstance guest, int address, int count, int result) =>
                (int)Transfer(guest, address, count, result, isWrite: false)
            )
            .Function(ModuleName, "sock_write", (IInstance guest, int address, int count, int result) =>
                (int)Transfer(guest, address, count, result, isWrite: true)
            )
            .Function(ModuleName, "sock_close", () => (int)descriptors.Close(WasiProcess.SocketDescriptorNumber));

    private Errno Transfer(IInstance guest, int address, int count, int result, bool isWrite)
    {
        var memory = new GuestMemory(guest);
        if (!memory.Span(address, count, out var buffer))
        {
            return Errno.Fault;
        }

        if (descriptors.Find(WasiProcess.SocketDescriptorNumber) is not SocketDescriptor socket)
        {
            return Errno.BadF;
        }

        var errno = isWrite
            ? socket.Write(buffer, guest.Store.Stopping, out var moved)
            : socket.Read(buffer, guest.Store.Stopping, out moved);
        return !memory.Write32(result, moved) ? Errno.Fault : errno;
    }
}
