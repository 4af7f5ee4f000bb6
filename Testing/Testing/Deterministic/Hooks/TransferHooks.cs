using System.Runtime.InteropServices;
using Wetware.Testing.Deterministic.Os;
using Wetware.Testing.Deterministic.Patching;
using static Wetware.Testing.Deterministic.Hooks.SystemCall;

namespace Wetware.Testing.Deterministic.Hooks;

/// <summary>Hooks for sending and receiving on sockets, both through the runtime and through the C library.</summary>
internal static unsafe class TransferHooks
{
    // The flags MSG_PEEK, which has the same value in the runtime, and MSG_DONTWAIT.
    private const int Peek = 0x2;
    private const int DontWait = 0x40;

    // The positions of msg_iov and msg_iovlen in a msghdr, in 64-bit words.
    private const int Vectors = 2;
    private const int VectorCount = 3;

    [Hook("Send")]
    public static long Send(int descriptor, byte* bytes, int length, int flags, int* count) =>
        Portable(Send(descriptor, new(bytes, length), flags, null, out *count));

    [Hook("SendMessage")]
    public static long SendMessage(int descriptor, Message* message, int flags, long* count)
    {
        var to = message->AddressLength > 0 ? SocketHooks.EndpointOf(message->Address, message->AddressLength) : null;
        var error = Send(descriptor, Gather(message->Vectors, message->VectorCount), flags, to, out var sent);
        *count = sent;
        return Portable(error);
    }

    [Hook("libc.send")]
    public static long SendDirectly(int descriptor, byte* bytes, int length, int flags) =>
        Result(Send(descriptor, new(bytes, length), flags, null, out var count), count);

    [Hook("libc.sendmsg")]
    public static long SendMessageDirectly(int descriptor, long* message, int flags) =>
        Result(Send(descriptor, Gather((IoVector*)message[Vectors], (int)message[VectorCount]), flags, null, out var count), count);

    [Hook("Receive")]
    public static long Receive(int descriptor, byte* room, int length, int flags, int* count) =>
        Portable(Receive(descriptor, [new(room, length)], flags, out *count, out _));

    [Hook("ReceiveMessage")]
    public static long ReceiveMessage(int descriptor, Message* message, int flags, long* count)
    {
        var error = Receive(descriptor, new(message->Vectors, message->VectorCount), flags, out var received, out var from);
        *count = received;
        if (error == Errno.None && message->AddressLength > 0)
        {
            message->AddressLength = from.Write(new(message->Address, message->AddressLength), ((OsSocket)Find(descriptor)!).IsV6);
        }

        return Portable(error);
    }

    [Hook("libc.recv")]
    public static long ReceiveDirectly(int descriptor, byte* room, int length, int flags) =>
        Result(Receive(descriptor, [new(room, length)], flags, out var count, out _), count);

    [Hook("libc.recvmsg")]
    public static long ReceiveMessageDirectly(int descriptor, long* message, int flags) =>
        Result(Receive(descriptor, new((IoVector*)message[Vectors], (int)message[VectorCount]), flags, out var count, out _), count);

    private static Errno Send(int descriptor, ReadOnlySpan<byte> bytes, int flags, Endpoint? to, out int count)
    {
        count = 0;
        if (Find(descriptor) is not OsSocket socket)
        {
            return Errno.Invalid;
        }

        Kernel.Current.Point();
        Kernel.Current.Wait(() => socket.CanWrite || socket.Remote is null, Waits(socket, flags) ? socket.SendTimeoutMilliseconds : 0);
        return socket.Send(bytes, to, out count);
    }

    private static Errno Receive(int descriptor, ReadOnlySpan<IoVector> rooms, int flags, out int count, out Endpoint from)
    {
        count = 0;
        from = default;
        if (Find(descriptor) is not OsSocket socket)
        {
            return Errno.Invalid;
        }

        if (!Kernel.Current.Wait(() => socket.CanRead, Waits(socket, flags) ? socket.ReceiveTimeoutMilliseconds : 0))
        {
            return Errno.Again;
        }

        var error = socket.Receive(rooms[0].Span, (flags & Peek) != 0, out count, out from);
        for (var i = 1; i < rooms.Length && socket is TcpSocket && (flags & Peek) == 0; i++)
        {
            socket.Receive(rooms[i].Span, peeks: false, out var more, out _);
            count += more;
        }

        return error;
    }

    private static bool Waits(OsSocket socket, int flags) => !socket.IsNonBlocking && (flags & DontWait) == 0;

    /// <summary>The start of the runtime's <c>MessageHeader</c>.</summary>
    [StructLayout(LayoutKind.Explicit)]
    internal struct Message
    {
        [FieldOffset(0)]
        public byte* Address;

        [FieldOffset(8)]
        public IoVector* Vectors;

        [FieldOffset(24)]
        public int AddressLength;

        [FieldOffset(28)]
        public int VectorCount;
    }
}
