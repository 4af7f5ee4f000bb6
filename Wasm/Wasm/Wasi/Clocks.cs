using Wetware.Wasm.Platform;

namespace Wetware.Wasm.Wasi;

/// <summary>The clocks of a guest.</summary>
internal sealed class Clocks(TimeProvider time)
{
    private const int Realtime = 0;
    private const int Monotonic = 1;
    private const int ProcessTime = 2;
    private const int ThreadTime = 3;

    // The two flag bits for one timestamp: set it to the given value, or to the current time. Bits 0 and 1 are for the access time, and
    // bits 2 and 3 for the modification time.
    private const int Given = 1;
    private const int Current = 2;
    private const int Both = Given | Current;

    private readonly long _start = time.GetTimestamp();

    public TimeProvider Time => time;

    /// <summary>The time of a clock in nanoseconds; null for an unknown clock.</summary>
    public long? Now(int clock) =>
        clock switch
        {
            Realtime => HostFiles.Nanoseconds(time.GetUtcNow().UtcDateTime),
            Monotonic => time.GetElapsedTime(_start).Ticks * TimeSpan.NanosecondsPerTick,
            ProcessTime or ThreadTime => HostThread.ProcessorTime.Ticks * TimeSpan.NanosecondsPerTick,
            _ => null,
        };

    /// <summary>Sets the times of a file as the flags say. The callback gets null for a time that must not change.</summary>
    public Errno SetTimes(long accessed, long modified, int flags, Action<long?, long?> set)
    {
        if ((flags & Both) == Both || flags >>> 2 >= Both)
        {
            return Errno.Inval;
        }

        set(Choose(accessed, flags & Both), Choose(modified, flags >>> 2));
        return Errno.Success;
    }

    private long? Choose(long given, int flag) =>
        flag == Given ? given
        : flag == Current ? Now(Realtime)
        : null;
}
