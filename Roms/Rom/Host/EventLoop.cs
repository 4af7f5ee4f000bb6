using System.Runtime.InteropServices;

namespace Wetware.Rom.Host;

/// <summary>
/// Does for the runtime what a browser's event loop does: it runs the thread pool's work and the timers when the runtime asks for that. In
/// between, it waits in WASI's <c>poll_oneoff</c>. A ROM has one thread, so nothing here needs a lock.
/// </summary>
internal static class EventLoop
{
    private const byte ClockTag = 0;
    private const byte ReadTag = 1;
    private const byte WriteTag = 2;
    private const int MonotonicClock = 1;
    private const ushort AbsoluteTime = 1;

    // The keys of the subscriptions to the clock. That of a descriptor is its index in s_waiters.
    private const long TimerKey = -1;
    private const long TimeoutKey = -2;

    private static readonly List<Waiter> s_waiters = [];

    public static Task WhenReadableAsync(int descriptor, CancellationToken cancellationToken) =>
        new Waiter(descriptor, ReadTag).WaitAsync(cancellationToken);

    public static Task WhenWritableAsync(int descriptor, CancellationToken cancellationToken) =>
        new Waiter(descriptor, WriteTag).WaitAsync(cancellationToken);

    public static unsafe void RunUntil(Task task)
    {
        while (!task.IsCompleted)
        {
            Poll();
            if (Native.Shared->HasJobs != 0)
            {
                Native.Shared->HasJobs = 0;
                Native.Call(NativeFunction.MonoBackgroundExec);
            }
        }
    }

    /// <summary>Blocks the only thread, and so every task and timer.</summary>
    public static unsafe void Sleep(long nanoseconds)
    {
        var timeout = Clock(TimeoutKey, nanoseconds, flags: 0);
        Event happened;
        int count;
        Native.Require(NativeFunction.PollOneoff, (long)&timeout, (long)&happened, 1, (long)&count);
    }

    /// <summary>
    /// Fires the timer and wakes the waiters that are ready. It waits for one of them only if the runtime has no work. A busy thread pool
    /// returns to the loop every few milliseconds, so it starves neither.
    /// </summary>
    private static unsafe void Poll()
    {
        var subscriptions = stackalloc Subscription[s_waiters.Count + 2];
        var count = 0;
        foreach (var waiter in s_waiters)
        {
            subscriptions[count] = new()
            {
                Key = count,
                Tag = waiter.Tag,
                Subject = waiter.Descriptor,
            };
            count++;
        }

        if (Native.Shared->TimerDue != 0)
        {
            subscriptions[count++] = Clock(TimerKey, Native.Shared->TimerDue, AbsoluteTime);
        }

        if (Native.Shared->HasJobs != 0)
        {
            subscriptions[count++] = Clock(TimeoutKey, 0, flags: 0);
        }
        else if (count == 0)
        {
            // The program waits for something that cannot happen, as in Task.Delay(Timeout.Infinite).
            subscriptions[count++] = Clock(TimeoutKey, long.MaxValue, flags: 0);
        }

        var events = stackalloc Event[count];
        int happened;
        Native.Require(NativeFunction.PollOneoff, (long)subscriptions, (long)events, count, (long)&happened);
        Dispatch(new(events, happened));
    }

    private static unsafe void Dispatch(ReadOnlySpan<Event> events)
    {
        var isTimerDue = false;
        foreach (var happened in events)
        {
            if (happened.Key >= 0)
            {
                // The continuation runs later, so the indexes stay valid. After an error, the next read or write reports it.
                s_waiters[(int)happened.Key].TrySetResult();
            }

            isTimerDue |= happened.Key == TimerKey;
        }

        s_waiters.RemoveAll(static waiter => waiter.Task.IsCompleted);
        if (isTimerDue)
        {
            Native.Shared->TimerDue = 0;
            Native.Call(NativeFunction.MonoWasmExecuteTimer);
        }
    }

    private static Subscription Clock(long key, long nanoseconds, ushort flags) =>
        new()
        {
            Key = key,
            Tag = ClockTag,
            Subject = MonotonicClock,
            Nanoseconds = nanoseconds,
            Flags = flags,
        };

    private sealed class Waiter(int descriptor, byte tag) : TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        public int Descriptor => descriptor;

        public byte Tag => tag;

        public async Task WaitAsync(CancellationToken cancellationToken)
        {
            s_waiters.Add(this);
            try
            {
                await Task.WaitAsync(cancellationToken).ConfigureAwait(false);
            }
            finally
            {
                s_waiters.Remove(this);
            }
        }
    }

    [StructLayout(LayoutKind.Explicit, Size = 48)]
    private struct Subscription
    {
        [FieldOffset(0)]
        public long Key;

        [FieldOffset(8)]
        public byte Tag;

        /// <summary>The clock or the descriptor.</summary>
        [FieldOffset(16)]
        public int Subject;

        [FieldOffset(24)]
        public long Nanoseconds;

        [FieldOffset(40)]
        public ushort Flags;
    }

    [StructLayout(LayoutKind.Explicit, Size = 32)]
    private struct Event
    {
        [FieldOffset(0)]
        public long Key;
    }
}
