using Wetware.Core;
using Wetware.Host.Consensus.Storage;

namespace Wetware.Host.Services.Queues.Local;

/// <summary>
/// A disk read that <c>QueueMachine</c> waits for. Another thread does the read, so that the wait can time out if the disk hangs.
/// </summary>
internal sealed class AwaitedRead
{
    /// <summary>
    /// How many times to spin before blocking, because a read from the page cache takes less time than waking a thread. Linux needs no
    /// spins: there, <c>QueueMachine</c> reads from the page cache on its own thread.
    /// </summary>
    private static readonly int s_spins = OperatingSystem.IsLinux() ? 0 : 50;

    private readonly object _gate = new();
    private readonly Action _run;
    private (IStoredBytes? File, long Position, Memory<byte> Destination) _work;
    private volatile bool _isReading;
    private volatile bool _isAbandoned;

    public AwaitedRead() => _run = Run;

    /// <summary>Whether the last read is still in progress. No other read can begin until it ends.</summary>
    public bool IsReading => _isReading;

    /// <summary>Why the last read has failed; null if it has not.</summary>
    public IOException? Failure { get; private set; }

    /// <summary>Reads on this thread, and returns the failure, if any.</summary>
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

    public void Begin(ReaderPool readers, IStoredBytes file, long position, Memory<byte> destination)
    {
        Invariant.Check(!_isReading);
        _work = (file, position, destination);
        _isReading = true;
        readers.RunAtOnce(_run);
    }

    /// <summary>Returns whether the read has ended in time.</summary>
    public bool Wait(TimeSpan patience)
    {
        for (var i = 0; i < s_spins && _isReading; i++)
        {
            Thread.SpinWait(8);
        }

        lock (_gate)
        {
            if (_isReading)
            {
                Monitor.Wait(_gate, patience);
            }

            return !_isReading;
        }
    }

    /// <summary>Called when nobody waits for the read any more. The owner of its file may then close that.</summary>
    public void Abandon() => _isAbandoned = true;

    private void Run()
    {
        try
        {
            Failure = TryRead(_work.File!, _work.Position, _work.Destination.Span);
        }
        catch (ObjectDisposedException) when (_isAbandoned)
        {
            // The timeout has been reported, and this failure would hide it.
        }

        lock (_gate)
        {
            _work = default;
            _isReading = false;
            Monitor.Pulse(_gate);
        }
    }
}
