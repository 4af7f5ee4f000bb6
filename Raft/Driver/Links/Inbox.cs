using System.Buffers;
using Wetware.Core;
using Wetware.Raft.Driver.Replicas;

namespace Wetware.Raft.Driver.Links;

/// <summary>What waits for the loop: frames, requests and a tick. Safe for concurrent use.</summary>
internal sealed class Inbox
{
    private readonly object _gate = new();

    /// <summary>The requests that wait for the end of a <see cref="Hold"/>. They came after all that have arrived.</summary>
    private readonly List<IRequest> _held = [];
    private int _holds;
    private Batch _arrived = new();
    private TaskCompletionSource? _room;
    private bool _isSignaled;
    private bool _isAsleep;
    private bool _isClosed;
    private long _ticks;

    /// <summary>The calls of <see cref="Tick"/> so far.</summary>
    public long Ticks => Volatile.Read(ref _ticks);

    /// <summary>Adds a request. Returns false if the loop takes no more.</summary>
    public bool TryAdd(IRequest request)
    {
        lock (_gate)
        {
            if (_isClosed)
            {
                return false;
            }

            _held.Add(request);
            if (_holds == 0 || _held.Count == DriverLimits.HeldRequestsMax)
            {
                PassHeld();
            }

            return true;
        }
    }

    /// <summary>Keeps new requests from the loop until <see cref="Release"/>, or the next tick, so that they share a sync.</summary>
    /// <remarks>
    /// A commit answers 64 callers, and each calls again. Without this, the first would wake the loop, which would sync for a few of them,
    /// and then once more for the others.
    /// </remarks>
    public void Hold()
    {
        lock (_gate)
        {
            _holds++;
        }
    }

    public void Release()
    {
        lock (_gate)
        {
            Invariant.Check(--_holds >= 0);
            PassHeld();
        }
    }

    /// <summary>Copies a frame. The loop sees it after <see cref="WakeAsync"/> at the latest.</summary>
    public void Add(Connection source, in ReadOnlySequence<byte> frame)
    {
        lock (_gate)
        {
            var length = (int)frame.Length;
            frame.CopyTo(_arrived.Bytes.GetSpan(length));
            _arrived.Bytes.Advance(length);
            _arrived.Frames.Add((source, length));
        }
    }

    /// <summary>Wakes the loop, and returns when there is room for further frames.</summary>
    public Task WakeAsync()
    {
        lock (_gate)
        {
            Signal();
            if (_arrived.Bytes.WrittenCount < DriverLimits.QueuedBytesMax)
            {
                return Task.CompletedTask;
            }

            _room ??= new(TaskCreationOptions.RunContinuationsAsynchronously);
            return _room.Task;
        }
    }

    public void Wake()
    {
        lock (_gate)
        {
            Signal();
        }
    }

    /// <summary>Ticks that the loop has no time for are lost, so that a pause of this process starts no election.</summary>
    public void Tick()
    {
        lock (_gate)
        {
            Volatile.Write(ref _ticks, _ticks + 1);
            _arrived.HasTick = true;
            PassHeld();
            Signal();
        }
    }

    /// <summary>Refuses further requests.</summary>
    public void Close()
    {
        lock (_gate)
        {
            _isClosed = true;
            PassHeld();
            Signal();
        }
    }

    /// <summary>Returns what has arrived, in exchange for the previous result.</summary>
    /// <param name="used">The previous result.</param>
    /// <param name="waits">Whether to sleep until there is something.</param>
    public Batch Take(Batch used, bool waits)
    {
        used.Clear();
        lock (_gate)
        {
            while (waits && !_isSignaled)
            {
                _isAsleep = true;
                Monitor.Wait(_gate);
            }

            var taken = _arrived;
            taken.IsLast = _isClosed;
            _arrived = used;
            _isSignaled = false;
            _room?.SetResult();
            _room = null;
            return taken;
        }
    }

    private void PassHeld()
    {
        if (_held.Count > 0)
        {
            _arrived.Requests.AddRange(_held);
            _held.Clear();
            Signal();
        }
    }

    private void Signal()
    {
        _isSignaled = true;
        if (_isAsleep)
        {
            _isAsleep = false;
            Monitor.Pulse(_gate);
        }
    }

    internal sealed class Batch
    {
        /// <summary>The frames, one after the other.</summary>
        public ArrayBufferWriter<byte> Bytes { get; } = new();

        public List<(Connection Source, int Length)> Frames { get; } = [];

        public List<IRequest> Requests { get; } = [];

        public bool HasTick { get; set; }

        /// <summary>Whether no later batch has requests.</summary>
        public bool IsLast { get; set; }

        public void Clear()
        {
            Bytes.ResetWrittenCount();
            Frames.Clear();
            Requests.Clear();
            HasTick = false;
        }
    }
}
