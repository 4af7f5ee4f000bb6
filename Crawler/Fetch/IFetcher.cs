namespace Wetware.Crawler.Fetch;

/// <summary>Fetches URLs. Safe for concurrent use.</summary>
internal interface IFetcher
{
    /// <summary>Fetches a URL without following redirects.</summary>
    /// <param name="request">The request.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    /// <returns>The response. A failure of the network or the server is a <see cref="FetchProblem"/>, not an exception.</returns>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    ValueTask<FetchResponse> FetchAsync(FetchRequest request, CancellationToken cancellationToken);
}
