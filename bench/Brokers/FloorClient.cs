using System.Net.Sockets;
using System.Threading.Tasks.Sources;
using Wetware.Core;

namespace Wetware.Bench.Brokers;

/// <summary>
/// The client of the secure floor, a minimal replicated write with TLS and checksums that serves as a baseline. Each caller copies its
/// message and a checksum into the next batch, and awaits the answer. The answer resumes all callers of the batch on one thread-pool
/// thread, which then sends the next batch. A batch always has one record for each caller, and is sent whole even if only some callers have
/// written theirs.
/// </summary>
internal sealed class FloorClient : IThreadPoolWorkItem
{
    private readonly Lock _gate = new();
    private readonly TaskCompletionSource<Exception> _failure = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly FloorLink _leader;
    private readonly byte[] _batch;
    private readonly int _recordBytes;
    private List<Caller> _waiting = [];
    private List<Caller> _sent = [];
    private long _batches;
    private bool _isBusy;

    /// <summary>Starts a thread that receives answers until the connection to the leader ends.</summary>
    public FloorClient(FloorLink leader, int callers, int messageBytes)
    {
        _leader = leader;
        _recordBytes = RecordBytes(messageBytes);
        _batch = new byte[callers * _recordBytes];
        for (var place = 0; place < callers; place++)
        {
            Write(place, new byte[messageBytes]);
        }

        new Thread(Receive) { IsBackground = true }.Start();
    }

    /// <summary>Ends with the reason when the client stops working. Its callers get no answer then.</summary>
    public Task<Exception> Failure => _failure.Task;

    /// <summary>The size of a record in bytes: a CRC-32C followed by the message.</summary>
    public static int RecordBytes(int messageBytes) => sizeof(uint) + messageBytes;

    /// <exception cref="InvalidDataException">A message does not match its checksum.</exception>
    public static void Verify(ReadOnlySpan<byte> batch, int messageBytes)
    {
        for (; !batch.IsEmpty; batch = batch[RecordBytes(messageBytes)..])
        {
            if (BitConverter.ToUInt32(batch) != Crc32C.Of(batch.Slice(sizeof(uint), messageBytes)))
            {
                throw new InvalidDataException("the floor has received a damaged message");
            }
        }
    }

    public Func<ValueTask> NewCaller(byte[] message)
    {
        var caller = new Caller();
        return () => PublishAsync(caller, message);
    }

    /// <summary>Resumes the callers of the batch that was answered.</summary>
    public void Execute()
    {
        // The callers resume synchronously and publish again, so all of them are in the next batch.
        _sent.ForEach(static caller => caller.Core.SetResult(true));
        lock (_gate)
        {
            _sent.Clear();
            _isBusy = false;
            SendWaiting();
        }
    }

    private ValueTask PublishAsync(Caller caller, byte[] message)
    {
        caller.Core.Reset();
        var answer = new ValueTask(caller, caller.Core.Version);
        lock (_gate)
        {
            Write(_waiting.Count, message);
            _waiting.Add(caller);
            SendWaiting();
        }

        return answer;
    }

    private void Write(int place, ReadOnlySpan<byte> message)
    {
        var record = _batch.AsSpan(place * _recordBytes);
        BitConverter.TryWriteBytes(record, Crc32C.Of(message));
        message.CopyTo(record[sizeof(uint)..]);
    }

    private void SendWaiting()
    {
        if (_isBusy || _waiting.Count == 0)
        {
            return;
        }

        (_sent, _waiting) = (_waiting, _sent);
        _isBusy = true;
        Interlocked.Increment(ref _batches);
        try
        {
            _leader.Send(_batch);
        }
        catch (Exception failure) when (IsBroken(failure))
        {
            _failure.TrySetResult(failure);
        }
    }

    private void Receive()
    {
        try
        {
            while (_leader.ReceiveCount() == Volatile.Read(ref _batches))
            {
                ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
            }

            _failure.TrySetResult(new InvalidDataException("the floor has stored another number of batches than were sent"));
        }
        catch (Exception failure) when (IsBroken(failure))
        {
            _failure.TrySetResult(failure);
        }
    }

    private static bool IsBroken(Exception failure) => failure is IOException or SocketException or ObjectDisposedException;

    private sealed class Caller : IValueTaskSource
    {
        public ManualResetValueTaskSourceCore<bool> Core;

        public void GetResult(short token) => Core.GetResult(token);

        public ValueTaskSourceStatus GetStatus(short token) => Core.GetStatus(token);

        public void OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
            Core.OnCompleted(continuation, state, token, flags);
    }
}
