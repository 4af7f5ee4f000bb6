using System.Collections.Concurrent;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Wetware.Core;

namespace Wetware.Rpc.Transport;

/// <summary>
/// A thread that receives for many sockets, with the epoll of Linux (docs/decisions/0138). Each ready socket gets one receive in a round,
/// so a busy peer cannot starve the others.
/// </summary>
internal sealed unsafe partial class Poller
{
    private const int CloseOnExec = 0x80000;
    private const int Add = 1;
    private const int Delete = 2;
    private const int Readable = 1;
    private const int Interrupted = 4;

    // The kernel's epoll_event is 32 bits of flags and 64 bits of data. Only x86 has no padding between them.
    private static readonly int s_eventInts = RuntimeInformation.ProcessArchitecture is Architecture.X64 or Architecture.X86 ? 3 : 4;
    private static readonly Poller?[] s_all = new Poller?[Environment.ProcessorCount];
    private static readonly Lock s_gate = new();
    private static int s_next;

    private readonly ConcurrentDictionary<int, Action> _receivers = new();
    private readonly int _epoll;

    private Poller(int epoll)
    {
        _epoll = epoll;
        new Thread(Run) { IsBackground = true, Name = "rpc poller" }.UnsafeStart();
    }

    /// <summary>The poller whose turn it is; null if the system cannot provide one.</summary>
    public static Poller? Next()
    {
        lock (s_gate)
        {
            s_next = (s_next + 1) % s_all.Length;
            return s_all[s_next] ??= Create(CloseOnExec) is >= 0 and var epoll ? new Poller(epoll) : null;
        }
    }

    /// <summary>Calls a receiver whenever its socket has bytes or has ended. The socket must stay open until it is removed.</summary>
    /// <returns>False if the system's limit of watched sockets is reached.</returns>
    public bool TryAdd(Socket socket, Action receive)
    {
        var descriptor = DescriptorOf(socket);
        Invariant.Check(_receivers.TryAdd(descriptor, receive));
        var wanted = stackalloc int[] { Readable, 0, 0, 0 };
        wanted[s_eventInts - 2] = descriptor;
        if (Control(_epoll, Add, descriptor, wanted) == 0)
        {
            return true;
        }

        Invariant.Check(_receivers.TryRemove(descriptor, out _));
        return false;
    }

    /// <summary>Only the socket's own receiver calls this, so no event of the socket is left in the round.</summary>
    public void Remove(Socket socket)
    {
        Invariant.Check(Control(_epoll, Delete, DescriptorOf(socket), null) == 0);
        Invariant.Check(_receivers.TryRemove(DescriptorOf(socket), out _));
    }

    private static int DescriptorOf(Socket socket) => (int)socket.SafeHandle.DangerousGetHandle();

    private void Run()
    {
        var events = stackalloc int[Limits.PolledSocketsPerRound * s_eventInts];
        var clean = ExecutionContext.Capture()!;
        while (true)
        {
            var count = Wait(_epoll, events, Limits.PolledSocketsPerRound, Timeout.Infinite);
            Invariant.Check(count >= 0 || Marshal.GetLastPInvokeError() == Interrupted);
            for (var i = 1; i <= count; i++)
            {
                _receivers[events[(i * s_eventInts) - 2]]();

                // The handlers of one peer must not leave their async locals to the next peer.
                ExecutionContext.Restore(clean);
            }
        }
    }

    [LibraryImport("libc", EntryPoint = "epoll_create1")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Create(int flags);

    [LibraryImport("libc", EntryPoint = "epoll_ctl")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Control(int epoll, int operation, int descriptor, int* wanted);

    [LibraryImport("libc", EntryPoint = "epoll_wait", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Wait(int epoll, int* events, int count, int milliseconds);
}
