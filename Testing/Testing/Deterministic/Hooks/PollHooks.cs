using System.Runtime.InteropServices;
using Wetware.Testing.Deterministic.Os;
using Wetware.Testing.Deterministic.Patching;
using static Wetware.Testing.Deterministic.Hooks.SystemCall;

namespace Wetware.Testing.Deterministic.Hooks;

/// <summary>
/// Hooks for the three ways to wait for sockets: <c>poll</c>, Wetware's epoll, and the runtime's engine for async operations.
/// </summary>
internal static unsafe class PollHooks
{
    // POLLIN and POLLOUT, which have the same values in epoll; EPOLL_CTL_DEL; and the runtime's SocketEvents.Read | SocketEvents.Write.
    private const int Readable = 1;
    private const int Writable = 4;
    private const int Delete = 2;
    private const int BothEvents = 3;

    /// <summary>
    /// Makes a socket raise its own events. The runtime's socket engine would use one thread for all simulated processes.
    /// </summary>
    [Hook("SocketAsyncEngine::TryRegisterSocket(IntPtr,SocketAsyncContext,SocketAsyncEngine&,Error&)")]
    public static long Register(int descriptor, object context)
    {
        if (Find(descriptor) is OsSocket { HandleEvents: null } socket)
        {
            var handle = context.GetType().GetMethod("HandleEvents")!.CreateDelegate<Action<int>>(context);
            socket.HandleEvents = () => handle(BothEvents);
            socket.RaiseEvent();
        }

        return 1;
    }

    [Hook("Poll")]
    public static long Poll(PollEvent* events, int count, int milliseconds, int* triggered)
    {
        var descriptors = Kernel.Current.Descriptors;
        Kernel.Current.Wait(() => (*triggered = Collect()) > 0, milliseconds);
        return 0;

        int Collect()
        {
            var ready = 0;
            foreach (ref var one in new Span<PollEvent>(events, count))
            {
                one.Triggered = (short)EventsOf(descriptors[one.Descriptor] as OsSocket, one.Wanted);
                ready += one.Triggered == 0 ? 0 : 1;
            }

            return ready;
        }
    }

    [Hook("libc.epoll_create1")]
    public static long CreateEpoll() => Kernel.Current.Descriptors.Add(new Epoll());

    [Hook("libc.epoll_ctl")]
    public static long ChangeEpoll(int descriptor, int operation, int watched, EpollEvent* wanted)
    {
        if (Find(descriptor) is not Epoll epoll || Find(watched) is not OsSocket socket)
        {
            return Result(Errno.Invalid);
        }

        epoll.Watches.RemoveAll(watch => watch.Socket == socket);
        if (operation != Delete)
        {
            epoll.Watches.Add((socket, *wanted));
        }

        return 0;
    }

    [Hook("libc.epoll_wait")]
    public static long WaitForEpoll(int descriptor, EpollEvent* events, int countMax, int milliseconds)
    {
        var watches = ((Epoll)Find(descriptor)!).Watches;
        Kernel.Current.Wait(() => watches.Exists(static watch => EventsOf(watch.Socket, watch.Wanted.Events) != 0), milliseconds);
        var count = 0;
        foreach (var (socket, wanted) in watches)
        {
            if (count < countMax && EventsOf(socket, wanted.Events) is not 0 and var found)
            {
                events[count++] = new() { Events = found, Data = wanted.Data };
            }
        }

        return count;
    }

    private static int EventsOf(OsSocket? socket, int wanted) =>
        ((wanted & Readable) != 0 && socket?.CanRead != false ? Readable : 0)
        | ((wanted & Writable) != 0 && socket?.CanWrite != false ? Writable : 0);

    [StructLayout(LayoutKind.Sequential)]
    internal struct PollEvent
    {
        public int Descriptor;
        public short Wanted;
        public short Triggered;
    }

    [StructLayout(LayoutKind.Sequential, Pack = 4)]
    internal struct EpollEvent
    {
        public int Events;
        public long Data;
    }

    private sealed class Epoll : IDescriptor
    {
        public List<(OsSocket Socket, EpollEvent Wanted)> Watches { get; } = [];

        public void Close() => Watches.Clear();
    }
}
