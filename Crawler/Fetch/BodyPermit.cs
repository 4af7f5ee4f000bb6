using Wetware.Core;

namespace Wetware.Crawler.Fetch;

/// <summary>
/// What one visit holds of the memory that all crawls of this process share for bodies. Downloads have a budget. Beyond it and the
/// room in files, one at a time may go on, so that they cannot all wait for each other. One visit at a time decodes, reads and archives a
/// large body, which takes several times its size. That begins after the download, so a slow server cannot delay it.
/// </summary>
/// <param name="stop">Ends the wait for decoding. The time for a request does not, because the server is not at fault.</param>
internal sealed class BodyPermit(CancellationToken stop) : IDisposable
{
    private static readonly SemaphoreSlim s_decoder = new(1);

    // The lock guards the waiters, the holder of the overdraft and the bytes. Invariant: no waiter could be admitted.
    private static readonly Lock s_lock = new();
    private static readonly List<(BodyPermit Permit, int Bytes, TaskCompletionSource Admitted)> s_waiting = [];
    private static BodyPermit? s_overdraft;
    private static long s_bytes;
    private readonly List<byte[]> _buffers = [];
    private long _bytes;
    private bool _isDecoding;

    /// <summary>The time of the current request.</summary>
    public FetchDeadline? Deadline { get; set; }

    /// <summary>The visit, if a worker runs it.</summary>
    public RunningVisit? Visit { get; init; }

    /// <summary>Whether a buffer may grow now.</summary>
    public bool TryGrow(int bytes)
    {
        lock (s_lock)
        {
            return _isDecoding || s_overdraft == this || TryCharge(bytes);
        }
    }

    /// <summary>Waits until the buffer of a download may grow. The wait ends, because each download before it has a deadline.</summary>
    public async Task GrowAsync(int bytes, CancellationToken cancellationToken)
    {
        Invariant.Check(!_isDecoding && bytes >= 0);
        TaskCompletionSource admitted;
        lock (s_lock)
        {
            if (TryAdmit(bytes))
            {
                return;
            }

            admitted = new(TaskCreationOptions.RunContinuationsAsynchronously);
            s_waiting.Add((this, bytes, admitted));
        }

        Deadline?.Pause();
        await admitted.Task.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (s_lock)
        {
            s_waiting.Remove((this, bytes, admitted));
        }

        Deadline?.Resume();
        cancellationToken.ThrowIfCancellationRequested();
    }

    /// <summary>Moves bytes to a larger buffer, which is valid as long as the permit. Later visits use it again.</summary>
    public ArraySegment<byte> Resize(ArraySegment<byte> full, int length)
    {
        _buffers.Add(PageBuffers.Rent(length));
        full.CopyTo(_buffers[^1]);
        if (_buffers.Remove(full.Array!))
        {
            PageBuffers.Return(full.Array!);
        }

        return new(_buffers[^1], 0, length);
    }

    /// <summary>Waits until a body that has arrived may be held and decoded. The visit must make no further request.</summary>
    public async Task HoldAsync(bool isLarge)
    {
        await (Visit?.TakeSeatAsync(stop) ?? Task.CompletedTask).ConfigureAwait(false);
        if (isLarge && !_isDecoding)
        {
            await s_decoder.WaitAsync(stop).ConfigureAwait(false);
            _isDecoding = true;
        }
    }

    /// <summary>Takes the turn for a large body if it is free.</summary>
    public bool TryHoldLarge() => _isDecoding = _isDecoding || s_decoder.Wait(0, CancellationToken.None);

    public void Dispose()
    {
        _buffers.ForEach(PageBuffers.Return);
        _buffers.Clear();
        Invariant.Check(!_isDecoding || s_decoder.Release() == 0);
        lock (s_lock)
        {
            s_bytes -= _bytes;
            Invariant.Check(s_bytes >= 0);
            (s_overdraft, _bytes, _isDecoding) = (s_overdraft == this ? null : s_overdraft, 0, false);
            s_waiting.RemoveAll(static waiter => waiter.Permit.TryAdmit(waiter.Bytes) && waiter.Admitted.TrySetResult());
        }
    }

    /// <summary>Charges the budget, or else takes the overdraft if it is free.</summary>
    private bool TryAdmit(int bytes) => s_overdraft == this || TryCharge(bytes) || (s_overdraft ??= this) == this;

    private bool TryCharge(int bytes)
    {
        // Large bodies leave half of the budget to ordinary pages.
        if (s_bytes + bytes > Limits.DownloadBytesMax / (_bytes + bytes > Limits.SmallBodyBytesMax ? 2 : 1))
        {
            return false;
        }

        (s_bytes, _bytes) = (s_bytes + bytes, _bytes + bytes);
        return true;
    }
}
