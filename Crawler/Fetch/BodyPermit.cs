using Wetware.Core;

namespace Wetware.Crawler.Fetch;

/// <summary>
/// The share that one visit (the fetching and processing of a URL) has of the memory that all crawls of a node use for bodies. Only one
/// visit at a time may decode, parse and archive a large body, because that needs several times the body's size in memory. A visit acquires
/// this permission only when its download has ended, so a slow server cannot hold up other visits.
/// </summary>
/// <param name="budget">The budget of the node.</param>
/// <param name="stop">
/// Cancels the wait for the permission to decode. The request's timeout does not apply to that wait, because the server is not at fault.
/// </param>
internal sealed class BodyPermit(CrawlBudget budget, CancellationToken stop) : IDisposable
{
    private readonly CrawlBudget.Download _download = new(account: 0);
    private readonly List<byte[]> _buffers = [];
    private bool _isDecoding;

    public CrawlBudget Budget => budget;

    /// <summary>The account (the identity of a client) that is charged for the memory.</summary>
    public uint Account
    {
        get => _download.Account;
        init => _download = new(value);
    }

    /// <summary>The deadline of the current request.</summary>
    public FetchDeadline? Deadline { get; set; }

    /// <summary>The visit, if a crawl's worker runs it; null for a fetch outside a crawl.</summary>
    public RunningVisit? Visit { get; init; }

    /// <summary>
    /// Tries to charge further bytes of a buffer to the node's budget, without waiting. The one visit that may decode a large body always
    /// succeeds.
    /// </summary>
    public bool TryGrow(int bytes) => _isDecoding || budget.TryGrow(_download, bytes);

    /// <summary>
    /// Waits until the buffer of a download may grow. The wait is finite, because each download that holds memory has a deadline.
    /// </summary>
    public async Task GrowAsync(int bytes, CancellationToken cancellationToken)
    {
        Invariant.Check(!_isDecoding && bytes >= 0);
        var granted = budget.GrowAsync(_download, bytes);
        if (granted.IsCompleted)
        {
            return;
        }

        Deadline?.Pause();
        await granted.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        budget.Withdraw(_download);
        Deadline?.Resume();
        cancellationToken.ThrowIfCancellationRequested();
    }

    /// <summary>Moves bytes to a larger pooled buffer, which is valid until the permit is disposed.</summary>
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

    /// <summary>
    /// Waits until the visit may keep its downloaded body in memory and decode it. After this call, the visit must make no further request.
    /// </summary>
    public async Task HoldAsync(bool isLarge)
    {
        await (Visit?.AcquireBodyAsync(stop) ?? Task.CompletedTask).ConfigureAwait(false);
        if (isLarge && !_isDecoding)
        {
            await budget.Decoder.AcquireAsync(Account, weight: 1, stop).ConfigureAwait(false);
            _isDecoding = true;
        }
    }

    /// <summary>Tries to become the one visit that may decode a large body, without waiting.</summary>
    public bool TryHoldLarge() => _isDecoding = _isDecoding || budget.Decoder.TryAcquire(Account);

    public void Dispose()
    {
        _buffers.ForEach(PageBuffers.Return);
        _buffers.Clear();
        if (_isDecoding)
        {
            budget.Decoder.Release(Account);
        }

        _isDecoding = false;
        budget.Release(_download);
    }
}
