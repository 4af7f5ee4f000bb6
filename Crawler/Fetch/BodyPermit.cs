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
    private static readonly SemaphoreSlim s_overdraft = new(1);
    private static readonly SemaphoreSlim s_decoder = new(1);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(100);
    private static long s_bytes;
    private readonly List<byte[]> _buffers = [];
    private long _bytes;
    private bool _hasOverdraft;
    private bool _isDecoding;

    /// <summary>The time of the current request.</summary>
    public FetchDeadline? Deadline { get; set; }

    /// <summary>The visit, if a worker runs it.</summary>
    public RunningVisit? Visit { get; init; }

    /// <summary>Whether a buffer may grow now.</summary>
    public bool TryGrow(int bytes) => _isDecoding || _hasOverdraft || TryCharge(bytes);

    /// <summary>Waits until the buffer of a download may grow. The wait ends, because each download before it has a deadline.</summary>
    public async Task GrowAsync(int bytes, CancellationToken cancellationToken)
    {
        Invariant.Check(!_isDecoding && bytes >= 0);
        if (TryGrow(bytes))
        {
            return;
        }

        // It keeps its place in the line for the overdraft while it looks for room in the budget.
        Deadline?.Pause();
        using var leave = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var turn = s_overdraft.WaitAsync(leave.Token);
        while (!turn.IsCompleted && !TryCharge(bytes))
        {
            await turn.WaitAsync(s_pause, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await leave.CancelAsync().ConfigureAwait(false);
        await turn.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _hasOverdraft = turn.IsCompletedSuccessfully;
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
        Invariant.Check(Interlocked.Add(ref s_bytes, -_bytes) >= 0);
        Invariant.Check((!_hasOverdraft || s_overdraft.Release() == 0) && (!_isDecoding || s_decoder.Release() == 0));
        (_bytes, _hasOverdraft, _isDecoding) = (0, false, false);
    }

    private bool TryCharge(int bytes)
    {
        // Large bodies leave half of the budget to ordinary pages.
        if (Interlocked.Add(ref s_bytes, bytes) > Limits.DownloadBytesMax / (_bytes + bytes > Limits.SmallBodyBytesMax ? 2 : 1))
        {
            Interlocked.Add(ref s_bytes, -bytes);
            return false;
        }

        _bytes += bytes;
        return true;
    }
}
