namespace Wetware.Crawler.Fetch;

/// <summary>
/// The right of one visit to decode, read and archive a large body, which takes several times its size. It is taken after the download, so
/// that a slow server cannot hold it.
/// </summary>
/// <param name="permits">The permits of the crawl on this node.</param>
/// <param name="stop">Ends the wait. The time for a request does not, because the server is not at fault.</param>
internal sealed class BodyPermit(SemaphoreSlim permits, CancellationToken stop) : IDisposable
{
    private bool _isHeld;

    public async Task TakeAsync()
    {
        await (_isHeld ? Task.CompletedTask : permits.WaitAsync(stop)).ConfigureAwait(false);
        _isHeld = true;
    }

    public void Dispose()
    {
        if (_isHeld)
        {
            _isHeld = false;
            permits.Release();
        }
    }
}
