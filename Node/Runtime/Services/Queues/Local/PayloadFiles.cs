using System.Buffers;
using System.Diagnostics;
using System.Runtime.InteropServices;
using Microsoft.Extensions.Logging;
using Wetware.Client.Identity;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Consensus.Storage;
using Wetware.Host.Platform.Budget;
using Wetware.Queue;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Files;

namespace Wetware.Host.Services.Queues.Local;

/// <summary>
/// Stores message payloads in files (parts) beside the log, so that snapshots can refer to them. Other threads do the I/O, so that
/// <c>QueueMachine</c> can stop waiting if the disk hangs. Only one thread at a time may read.
/// </summary>
/// <param name="parts">The files.</param>
/// <param name="readers">The threads that read.</param>
/// <param name="patience">
/// How long a write waits for room before the disk counts as hung. It is also the length of each wait for a read.
/// </param>
/// <param name="logger">Logs that the disk is full or hangs.</param>
internal sealed class PayloadFiles(PartStore parts, ReaderPool readers, TimeSpan patience, ILogger logger) : IPayloadFiles
{
    /// <summary>
    /// The maximum number of files that wait to be written. At this limit, <c>Write</c> blocks its caller for up to <c>patience</c>. After
    /// that, the write fails, and its payloads stay in memory.
    /// </summary>
    private const int WaitingMax = 16;

    /// <summary>
    /// The maximum number of bytes that wait to be written. A count alone is not enough, because one large payload is a single file.
    /// </summary>
    private const int WaitingBytesMax = 16 << 20;

    /// <summary>
    /// A read fails after this many times <c>patience</c>. <c>QueueMachine</c> cannot continue without the data, so Raft then stops on this
    /// node.
    /// </summary>
    private const int ReadWaitsMax = 30;

    private readonly object _gate = new();
    private readonly Queue<(long Write, ReadOnlyMemory<byte> Bytes, List<LogExtent>? Logged)> _waiting = new();
    private readonly Queue<(long Write, IStoredBytes? File)> _ended = new();
    private AwaitedRead _reader = new();

    // 1 while a file is being read ahead. Further files are not read ahead meanwhile.
    private int _isReadingAhead;

    // Guarded by _gate. Invariant: the writer is not stopped while a file waits.
    private Writer _writer;

    // Independent of the writer, which may still be in a write. It then deletes that file.
    private bool _isDisposed;

    // Whether the last write has failed, so that a series of failures is reported once. Only the writer's thread uses it.
    private bool _isFailing;

    /// <summary>The state of the thread that writes the files.</summary>
    private enum Writer : byte
    {
        /// <summary>There is no thread. The next file starts one.</summary>
        Stopped,

        /// <summary>It writes the waiting files, and stops when none has come for <c>patience</c>.</summary>
        Running,

        /// <summary>A file has waited for room for <c>patience</c>. Until a write ends, a file that finds no room fails at once.</summary>
        Hung,
    }

    /// <summary>Called on any thread with the reason why a file cannot be written.</summary>
    public Action<string>? Failed { get; init; }

    /// <summary>Creates the options with which a <c>QueueMachine</c> stores its payloads in files beside a log.</summary>
    public static PayloadOptions Beside(
        WriteAheadLog log,
        long cacheBytes,
        ILogger logger,
        MemoryBudget? budget = null,
        ReaderPool? readers = null
    ) => In(log.Snapshots.Parts, cacheBytes, logger, budget: budget, readers: readers);

    /// <summary>
    /// Creates the options with which a <c>QueueMachine</c> stores its payloads in a part store. Outside a node, the memory budget is the
    /// heap limit of the process.
    /// </summary>
    public static PayloadOptions In(
        PartStore parts,
        long cacheBytes,
        ILogger logger,
        Action<string>? failed = null,
        MemoryBudget? budget = null,
        ReaderPool? readers = null
    )
    {
        readers ??= new ReaderPool(Guard.Unowned);
        var memory = budget ?? MemoryBudget.Process;
        return new(Math.Min(cacheBytes, memory.PayloadCache), () =>
            new PayloadFiles(parts, readers, TimeSpan.FromSeconds(1), logger) { Failed = failed }
        )
        {
            HistoryBytes = Math.Min(4 * Protocol.Queues.QueueLimits.ChangeBytesMax, memory.KeyHistory),
            LoadBytes = memory.ClientIndex / 2,
            PrefetchBytes = memory.Prefetch,
        };
    }

    public void Write(long write, ReadOnlyMemory<byte> bytes) => Write(write, bytes, logged: null);

    public void Write(long write, ReadOnlyMemory<byte> bytes, List<LogExtent>? logged)
    {
        lock (_gate)
        {
            Invariant.Check(write > 0 && !bytes.IsEmpty && !_isDisposed);
            for (
                var since = Stopwatch.GetTimestamp();
                _waiting.Count >= WaitingMax || _waiting.Sum(static one => (long)one.Bytes.Length) >= WaitingBytesMax;

            )
            {
                Invariant.Check(_writer != Writer.Stopped);
                if (_writer == Writer.Running && Stopwatch.GetElapsedTime(since) >= patience)
                {
                    _writer = Writer.Hung;
                    Log.PayloadsStay(logger, "the disk does not finish a write");
                }

                if (_writer == Writer.Hung)
                {
                    _ended.Enqueue((write, null));
                    return;
                }

                Monitor.Wait(_gate, patience);
            }

            _waiting.Enqueue((write, bytes, logged));
            Monitor.PulseAll(_gate);
            if (_writer == Writer.Stopped)
            {
                _writer = Writer.Running;
                readers.Guard.CreateThread("wetware-payloads", Run).UnsafeStart();
            }
        }
    }

    public bool TryEnd(out long write, out IStoredBytes? file)
    {
        lock (_gate)
        {
            var hasEnded = _ended.TryDequeue(out var ended);
            (write, file) = ended;
            return hasEnded;
        }
    }

    /// <exception cref="LogFailedException">The disk does not answer.</exception>
    public void Read(IStoredBytes file, long position, Memory<byte> destination)
    {
        Invariant.Check(position >= 0 && position + destination.Length <= file.Length);
        if (_reader.IsReading)
        {
            // An earlier read still hangs and occupies the reader, so use a new reader.
            _reader = new AwaitedRead();
        }

        _reader.Begin(readers, file, position, destination);

        // Count the waits instead of reading a clock, so that a pause of the whole process is not mistaken for a hung disk.
        for (var waits = 1; !_reader.Wait(patience); waits++)
        {
            if (waits == 2)
            {
                Log.PayloadsAwaited(logger, ReadWaitsMax * patience.TotalSeconds);
            }
            else if (waits == ReadWaitsMax)
            {
                _reader.Abandon();
                throw new LogFailedException("the disk does not finish a read of queued messages", new TimeoutException());
            }
        }

        if (_reader.Failure is { } failure)
        {
            throw new IOException($"queued messages cannot be read: {failure.Message}", failure);
        }
    }

    public void Expect(IStoredBytes file)
    {
        if (Interlocked.Exchange(ref _isReadingAhead, 1) == 0)
        {
            readers.Prefetch(() => ReadAhead(file));
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
            _waiting.Clear();
            while (_ended.TryDequeue(out var ended))
            {
                ended.File?.Dispose();
            }
        }
    }

    private void Run()
    {
        while (TryTake(out var work))
        {
            var file = TryWrite(work.Bytes.Span, CollectionsMarshal.AsSpan(work.Logged));
            lock (_gate)
            {
                _writer = Writer.Running;
                if (_isDisposed)
                {
                    file?.Dispose();
                }
                else
                {
                    _ended.Enqueue((work.Write, file));
                }
            }
        }
    }

    private bool TryTake(out (long Write, ReadOnlyMemory<byte> Bytes, List<LogExtent>? Logged) work)
    {
        lock (_gate)
        {
            Invariant.Check(_writer != Writer.Stopped);
            if (_waiting.Count == 0)
            {
                Monitor.Wait(_gate, patience);
            }

            Monitor.PulseAll(_gate);
            if (_waiting.TryDequeue(out work))
            {
                return true;
            }

            _writer = Writer.Stopped;
            return false;
        }
    }

    private IStoredBytes? TryWrite(ReadOnlySpan<byte> bytes, ReadOnlySpan<LogExtent> logged)
    {
        try
        {
            var file = parts.Write(bytes, logged);
            _isFailing = false;
            return file;
        }
        catch (Exception failure) when (failure is IOException or LogException or UnauthorizedAccessException)
        {
            if (!_isFailing && !Volatile.Read(ref _isDisposed))
            {
                _isFailing = true;
                Failed?.Invoke(StorageFault.Explain(failure));
                Log.PayloadsStay(logger, StorageFault.Explain(failure));
            }

            return null;
        }
    }

    /// <summary>
    /// Reads a file to bring it into the page cache. Errors are ignored, because the later read by <c>QueueMachine</c> reports them.
    /// </summary>
    private void ReadAhead(IStoredBytes file)
    {
        var buffer = ArrayPool<byte>.Shared.Rent(1 << 18);
        for (var at = 0L; at < file.Length; at += buffer.Length)
        {
            _ = AwaitedRead.TryRead(file, at, buffer.AsSpan(0, (int)Math.Min(buffer.Length, file.Length - at)));
        }

        ArrayPool<byte>.Shared.Return(buffer);
        Volatile.Write(ref _isReadingAhead, 0);
    }
}
