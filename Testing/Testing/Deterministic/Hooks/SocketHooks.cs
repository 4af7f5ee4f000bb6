using System.Buffers.Binary;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Wetware.Testing.Deterministic.Os;
using Wetware.Testing.Deterministic.Patching;
using static Wetware.Testing.Deterministic.Hooks.SystemCall;

namespace Wetware.Testing.Deterministic.Hooks;

/// <summary>
/// Hooks for name lookups, and for the addresses, options and connections of sockets. Every socket that a simulated thread creates is
/// simulated.
/// </summary>
internal static unsafe class SocketHooks
{
    // FD_CLOEXEC, the runtime's EAI_NONAME, and the size of its IPAddress.
    private const int CloseOnExec = 1;
    private const int NoSuchName = 5;
    private const int AddressBytes = 24;

    [Hook("Socket")]
    public static long Create(AddressFamily family, SocketType type, int _, nint* descriptor)
    {
        var isV6 = family == AddressFamily.InterNetworkV6;
        OsSocket socket = type == SocketType.Stream ? new TcpSocket(OsProcess.Current, isV6) : new UdpSocket(OsProcess.Current, isV6);
        *descriptor = Kernel.Current.Descriptors.Add(socket);
        return 0;
    }

    [Hook("Bind")]
    public static long Bind(int descriptor, int _, byte* address, int length) =>
        Try<OsSocket>(descriptor, socket => EndpointOf(address, length) is { } to ? socket.Bind(to) : Errno.Invalid);

    [Hook("Listen")]
    public static long Listen(int descriptor) => With<TcpSocket>(descriptor, static socket => socket.Backlog ??= []);

    [Hook("Accept")]
    public static long Accept(int descriptor, byte* address, int* length, nint* accepted) => Try<TcpSocket>(descriptor, listener =>
        {
            Kernel.Current.Wait(() => listener.CanRead || listener.IsNonBlocking);
            if (listener.Backlog is null || !listener.Backlog.TryDequeue(out var socket))
            {
                return listener.CanRead ? Errno.Invalid : Errno.Again;
            }

            *length = socket.Remote!.Value.Write(new(address, *length), socket.IsV6);
            *accepted = Kernel.Current.Descriptors.Add(socket);
            return Errno.None;
        });

    [Hook("Connect")]
    public static long Connect(int descriptor, byte* address, int length) => Try<OsSocket>(descriptor, socket =>
        {
            var error = EndpointOf(address, length) is { } to ? socket.Connect(to) : Errno.Unreachable;
            return error == Errno.InProgress && !socket.IsNonBlocking && Kernel.Current.Wait(() => socket.CanWrite)
                ? ((TcpSocket)socket).Error
                : error;
        });

    [Hook("Shutdown")]
    public static long Shutdown(int descriptor, SocketShutdown directions) =>
        Try<OsSocket>(descriptor, socket => socket.Shutdown(directions));

    [Hook("Disconnect")]
    public static long Disconnect(int descriptor) => With<TcpSocket>(descriptor, static socket => socket.Reset());

    [Hook("GetSockName")]
    public static long LocalName(int descriptor, byte* address, int* length) =>
        With<OsSocket>(descriptor, socket => *length = socket.Local.Write(new(address, *length), socket.IsV6));

    [Hook("GetPeerName")]
    public static long RemoteName(int descriptor, byte* address, int* length) =>
        With<OsSocket>(descriptor, socket => *length = socket.Remote.GetValueOrDefault().Write(new(address, *length), socket.IsV6));

    [Hook("GetSocketErrorOption")]
    public static long Error(int descriptor, int* error) =>
        With<OsSocket>(descriptor, socket => *error = (int)Portable((socket as TcpSocket)?.Error ?? Errno.None));

    [Hook("GetBytesAvailable")]
    public static long Available(int descriptor, int* count) => With<OsSocket>(descriptor, socket => *count = socket.AvailableBytes);

    [Hook("SetSockOpt", "SetRawSockOpt")]
    public static long SetOption(int descriptor, SocketOptionLevel level, SocketOptionName name, int* value) =>
        With<OsSocket>(descriptor, socket => socket.Options[(level, name)] = *value);

    [Hook("GetSockOpt", "GetRawSockOpt")]
    public static long GetOption(int descriptor, SocketOptionLevel level, SocketOptionName name, int* value) =>
        With<OsSocket>(descriptor, socket =>
            *value =
                name == SocketOptionName.Type
                    ? (int)(socket is TcpSocket ? SocketType.Stream : SocketType.Dgram)
                    : socket.Options.GetValueOrDefault((level, name))
        );

    [Hook("SetLingerOption")]
    public static long SetLinger(int descriptor, int* isOnAndSeconds) =>
        With<OsSocket>(descriptor, socket => (socket as TcpSocket)?.ClosesAbruptly = isOnAndSeconds[0] != 0 && isOnAndSeconds[1] == 0);

    [Hook("SetReceiveTimeout")]
    public static long SetReceiveTimeout(int descriptor, int milliseconds) =>
        With<OsSocket>(descriptor, socket => socket.ReceiveTimeoutMilliseconds = milliseconds == 0 ? -1 : milliseconds);

    [Hook("SetSendTimeout")]
    public static long SetSendTimeout(int descriptor, int milliseconds) =>
        With<OsSocket>(descriptor, socket => socket.SendTimeoutMilliseconds = milliseconds == 0 ? -1 : milliseconds);

    [Hook("FcntlSetIsNonBlocking")]
    public static long SetNonBlocking(int descriptor, int isNonBlocking) =>
        With<OsSocket>(descriptor, socket => socket.IsNonBlocking = isNonBlocking != 0);

    [Hook("FcntlGetIsNonBlocking")]
    public static long GetNonBlocking(int descriptor, int* isNonBlocking)
    {
        var found = Find(descriptor);
        *isNonBlocking = found is OsSocket { IsNonBlocking: true } ? 1 : 0;
        return found is null ? Hook.Real : 0;
    }

    [Hook("FcntlGetFD")]
    public static long Flags() => CloseOnExec;

    /// <summary>
    /// Resolves a host name, and fills in the runtime's host entry: a name, aliases, addresses and their count. The runtime frees that
    /// memory.
    /// </summary>
    [Hook("GetHostEntryForName")]
    public static long Resolve(byte* text, AddressFamily family, nint* entry)
    {
        var name = ReadText(text);
        var network = Kernel.Current.Network;
        var alias = network.Aliases.GetValueOrDefault(name);
        var host = network.Computers.Find(computer => computer.Name.Equals(name, StringComparison.OrdinalIgnoreCase)) ?? alias?.Invoke();
        var address = name == "localhost" ? Endpoint.Loopback : host?.Address;
        if (address is null && alias is null)
        {
            Kernel.Current.Escape($"it looked up '{name}', which is no simulated host");
        }

        if (address is null || family == AddressFamily.InterNetworkV6)
        {
            return NoSuchName;
        }

        entry[0] = Marshal.StringToCoTaskMemUTF8(name);
        entry[1] = 0;
        entry[2] = (nint)NativeMemory.AllocZeroed(AddressBytes);
        entry[3] = 1;
        *(uint*)entry[2] = BinaryPrimitives.ReverseEndianness(address.Value);
        return 0;
    }

    internal static Endpoint? EndpointOf(byte* address, int length)
    {
        var endpoint = Endpoint.Read(new(address, length));
        if (endpoint is null)
        {
            Kernel.Current.Escape("it used a Unix socket or an IPv6 address, and the simulated network has only IPv4");
        }

        return endpoint;
    }

    private static long Try<T>(int descriptor, Func<T, Errno> use) => Portable(Find(descriptor) is T socket ? use(socket) : Errno.Invalid);

    private static long With<T>(int descriptor, Action<T> use) => Try<T>(descriptor, socket =>
        {
            use(socket);
            return Errno.None;
        });
}
