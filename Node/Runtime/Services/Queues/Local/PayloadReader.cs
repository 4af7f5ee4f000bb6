using Wetware.Core;
using Wetware.Core.Threading;

namespace Wetware.Host.Services.Queues.Local;

/// <summary>
/// A thread that reads for a machine, and ends when it is idle. The machine can run on the thread pool, and must not wait for work that is
/// queued there.
/// </summary>
internal sealed class PayloadReader
{
    /// <summary>A read from the system's cache takes less time than waking a thread. On Linux, the machine does those itself.</summary>
    private static readonly int s_spins = OperatingSystem.IsLinux() ? 0 : 50;
    private static readonly TimeSpan s_idleMax = TimeSpan.FromSeconds(1);

    private readonly object _gate = new();
    private (IStoredBytes? File, long Position, Memory<byte> Destination) _work;
    private volatile bool _isReading;
    private bool _hasEnded;

    /// <summary>Starts the thread with its first read.</summary>
    public PayloadReader(IStoredBytes file, long position, Memory<byte> destination)
    {
        Invariant.Check(TryBegin(file, position, destination));
        Guard.Unowned.CreateThread("wetware-reader", Run).UnsafeStart();
    }

    /// <summary>Why the last read has failed; null if it has not.</summary>
    public IOException? Failure { get; private set; }

    public static IOException? TryRead(IStoredBytes file, long position, Span<byte> destination)
    {
        try
        {
            file.Read(position, destination);
            return null;
        }
        catch (IOException failure)
        {
            return failure;
        }
    }

    /// <summary>Starts another read. Returns false if the thread has ended or hangs.</summary>
    public bool TryBegin(IStoredBytes file, long position, Memory<byte> destination)
    {
        lock (_gate)
        {
            if (_hasEnded || _isReading)
            {
                return false;
            }

            _work = (file, position, destination);
            _isReading = true;
            Monitor.Pulse(_gate);
            return true;
        }
    }

    /// <summary>Returns whether the read has ended in time.</summary>
    public bool Wait(TimeSpan patience) => WaitUntil(isReading: false, patience);

    private bool WaitUntil(bool isReading, TimeSpan patience)
    {
        for (var i = 0; i < s_spins && _isReading != isReading; i++)
        {
            Thread.SpinWait(8);
        }

        lock (_gate)
        {
            if (_isReading != isReading)
            {
                Monitor.Wait(_gate, patience);
            }

            _hasEnded |= isReading && !_isReading;
            return _isReading == isReading;
        }
    }

    private void Run()
    {
        while (WaitUntil(isReading: true, s_idleMax))
        {
            Failure = TryRead(_work.File!, _work.Position, _work.Destination.Span);
            lock (_gate)
            {
                _work = default;
                _isReading = false;
                Monitor.Pulse(_gate);
            }
        }
    }
}
