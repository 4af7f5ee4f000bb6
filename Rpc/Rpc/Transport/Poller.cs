using System.Diagnostics.CodeAnalysis;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Wetware.Core;
using Wetware.Core.Threading;

namespace Wetware.Rpc.Transport;

/// <summary>
/// A thread that receives for many sockets, with the epoll of Linux. Each ready socket gets one receive in a round, so a busy peer cannot
/// starve the others. A receiver is the callback that reads one socket. If a receiver blocks, a new thread takes over the other sockets.
/// The poller has a thread and an epoll descriptor only while it has sockets, and for a moment afterwards.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "The timer holds nothing while no receiver runs.")]
internal sealed unsafe partial class Poller
{
    private const int CloseOnExec = 0x80000;
    private const int Add = 1;
    private const int Delete = 2;
    private const int Modify = 3;
    private const int Readable = 1;
    private const int Writable = 4;
    private const int OneShot = 1 << 30;
    private const int Interrupted = 4;

    // The kernel's epoll_event is 32 bits of flags and 64 bits of data. Only x86 has no padding between them.
    private static readonly int s_eventInts = RuntimeInformation.ProcessArchitecture is Architecture.X64 or Architecture.X86 ? 3 : 4;

    private readonly Lock _gate = new();
    private readonly Dictionary<int, Watch> _watches = [];
    private readonly Guard _guard;
    private readonly ITimer _watchdog;

    // The epoll descriptor. Invariant: negative if there is no polling thread, and then there are no watches.
    private int _epoll = -1;

    // The socket whose receiver is running on the polling thread. Invariant: while there is one, the watchdog is armed. The watchdog is the
    // timer that replaces a blocked polling thread.
    private Watch? _running;
    private bool _isArmed;
    private bool _hasMoved;
    private bool _hasFailed;

    public Poller()
    {
        _guard = new(Fail);
        using (ExecutionContext.SuppressFlow())
        {
            _watchdog = _guard.CreateTimer(TimeProvider.System, ReplaceIfBlocked);
        }
    }

    /// <summary>Calls a receiver whenever its socket has bytes or has ended. The socket must stay open until it is removed.</summary>
    /// <param name="socket">The socket.</param>
    /// <param name="guard">The guard of the socket's connection, which ends that connection if the receiver throws.</param>
    /// <param name="receive">The receiver. It never runs concurrently with itself, and it may find no bytes.</param>
    /// <param name="isDue">Whether to call the receiver once without an event.</param>
    /// <returns>False if the system's limit of descriptors or of watched sockets is reached, or the poller has failed.</returns>
    public bool TryAdd(Socket socket, Guard guard, Action receive, bool isDue)
    {
        // Hold a reference to the handle, so that the system cannot reuse its descriptor number while it is watched.
        var isHeld = false;
        socket.SafeHandle.DangerousAddRef(ref isHeld);
        var watch = new Watch(DescriptorOf(socket), guard, receive);
        lock (_gate)
        {
            if (_epoll < 0 && (_epoll = Create(CloseOnExec)) >= 0)
            {
                StartThread();
            }

            // A new socket is always writable, so watching for Writable triggers the one event that isDue asks for.
            if (_epoll >= 0 && !_hasFailed && TryControl(Add, watch, isDue ? Readable | Writable : Readable))
            {
                _watches.Add(watch.Descriptor, watch);
                return true;
            }
        }

        socket.SafeHandle.DangerousRelease();
        return false;
    }

    /// <summary>Stops watching a socket. Only that socket's receiver may call this.</summary>
    public void Remove(Socket socket)
    {
        lock (_gate)
        {
            Invariant.Check(_watches.Remove(DescriptorOf(socket), out var watch));
            Invariant.Check(TryControl(Delete, watch, 0));
        }

        socket.SafeHandle.DangerousRelease();
    }

    private static int DescriptorOf(Socket socket) => (int)socket.SafeHandle.DangerousGetHandle();

    private void StartThread() => _guard.CreateThread("rpc poller", Run).UnsafeStart();

    private bool TryArmWatchdog() =>
        _watchdog.Change(TimeSpan.FromMilliseconds(Limits.PollerBlockedMilliseconds), Timeout.InfiniteTimeSpan);

    /// <summary>
    /// Fails all connections of this poller, because no thread may be left to receive for them. Sockets that are later assigned to this
    /// poller receive on the thread pool instead.
    /// </summary>
    private void Fail(Exception fault)
    {
        Watch[] watches;
        lock (_gate)
        {
            _hasFailed = true;
            watches = [.. _watches.Values];
        }

        Array.ForEach(watches, watch => watch.Guard.Fail(fault));
        if (watches.Length == 0)
        {
            Guard.Report(fault);
        }
    }

    private void Run()
    {
        var events = stackalloc int[Limits.PolledSocketsPerRound * s_eventInts];
        var clean = ExecutionContext.Capture()!;
        while (true)
        {
            var count = Wait(_epoll, events, Limits.PolledSocketsPerRound, Limits.PollerIdleMilliseconds);
            Invariant.Check(count >= 0 || Marshal.GetLastPInvokeError() == Interrupted);
            if (count <= 0 && TryClose())
            {
                return;
            }

            for (var i = 0; i < count; i++)
            {
                if (!Serve(descriptor: events[((i + 1) * s_eventInts) - 2], flags: events[i * s_eventInts]))
                {
                    // This thread was replaced. epoll reports the remaining events of this round again, to the new thread.
                    return;
                }

                // The handlers of one peer must not leave their async locals to the next peer.
                ExecutionContext.Restore(clean);
            }
        }
    }

    private bool TryClose()
    {
        lock (_gate)
        {
            if (_watches.Count == 0)
            {
                _ = Close(_epoll);
                _epoll = -1;
            }

            return _epoll < 0;
        }
    }

    /// <returns>False if this thread has been replaced meanwhile.</returns>
    private bool Serve(int descriptor, int flags)
    {
        Watch? watch;
        lock (_gate)
        {
            if (!_watches.TryGetValue(descriptor, out watch) || watch.IsBlocked)
            {
                return true;
            }

            if ((flags & Writable) != 0)
            {
                Ask(watch, Readable);
            }

            (_running, _hasMoved) = (watch, true);
            _isArmed = _isArmed || TryArmWatchdog();
        }

        watch.Guard.Run(watch.Receive);
        lock (_gate)
        {
            if (watch.IsBlocked)
            {
                watch.IsBlocked = false;
                Ask(watch, Readable);
                return false;
            }

            _running = null;
            return true;
        }
    }

    private void ReplaceIfBlocked()
    {
        lock (_gate)
        {
            Invariant.Check(_isArmed);
            if (_running is { } blocked && !_hasMoved)
            {
                // epoll always reports a hang-up or an error, even with an empty mask. OneShot limits that to one event while the receiver
                // is blocked.
                Ask(blocked, OneShot);
                (blocked.IsBlocked, _running) = (true, null);
                StartThread();
            }

            _hasMoved = false;
            _isArmed = _running is not null && TryArmWatchdog();
        }
    }

    /// <summary>Sets the epoll events of a socket, unless it has been removed.</summary>
    private void Ask(Watch watch, int flags) =>
        Invariant.Check(_watches.GetValueOrDefault(watch.Descriptor) != watch || TryControl(Modify, watch, flags));

    private bool TryControl(int operation, Watch watch, int flags)
    {
        var wanted = stackalloc int[] { flags, 0, 0, 0 };
        wanted[s_eventInts - 2] = watch.Descriptor;
        return Control(_epoll, operation, watch.Descriptor, wanted) == 0;
    }

    [LibraryImport("libc", EntryPoint = "epoll_create1")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Create(int flags);

    [LibraryImport("libc", EntryPoint = "close")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Close(int descriptor);

    [LibraryImport("libc", EntryPoint = "epoll_ctl")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Control(int epoll, int operation, int descriptor, int* wanted);

    [LibraryImport("libc", EntryPoint = "epoll_wait", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Wait(int epoll, int* events, int count, int milliseconds);

    private sealed class Watch(int descriptor, Guard guard, Action receive)
    {
        public int Descriptor => descriptor;

        public Guard Guard => guard;

        public Action Receive => receive;

        /// <summary>Whether its receiver still runs on a thread that has been replaced.</summary>
        public bool IsBlocked { get; set; }
    }
}
