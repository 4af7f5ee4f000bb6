using System.Net;
using Wetware.Core;
using Wetware.Protocol.Crawls;

namespace Wetware.Crawler.Fetch;

/// <summary>
/// Fetches over HTTP with a limit for each wait and each size, and only from allowed addresses. It keeps connections and cookies until it
/// is disposed.
/// </summary>
public sealed class HttpFetcher : IFetcher, IDisposable
{
    /// <summary>The server must receive the path and query that robots.txt was asked about.</summary>
    private static readonly UriCreationOptions Verbatim = new() { DangerousDisablePathAndQueryCanonicalization = true };

    private readonly FetchSettings _settings;
    private readonly AddressGuard _guard;
    private readonly CookieJar? _cookies;
    private readonly ResponseReader _reader;
    private readonly HttpMessageInvoker _client;

    /// <summary>Makes a fetcher.</summary>
    public HttpFetcher(FetcherOptions options, TimeProvider? time = null)
        : this(options, time ?? TimeProvider.System, Network.Real) { }

    internal HttpFetcher(FetcherOptions options, TimeProvider time, Network network)
    {
        ArgumentNullException.ThrowIfNull(options);
        options.Validate();
        _settings = options.Settings;
        _guard = new AddressGuard(_settings.AllowedNetworks);
        _cookies = _settings.Cookies ? new CookieJar(time) : null;
        _reader = new ResponseReader(_settings, time);

        // With a proxy, every connection goes to the proxy that the settings name.
        var dialer = new Dialer(HasProxy ? (_, _) => true : _guard.Allows, network, time);
        _client = new HttpMessageInvoker(HttpStack.Create(options, dialer));
    }

    private bool HasProxy => _settings.Proxy.Length > 0;

    /// <inheritdoc/>
    public void Dispose() => _client.Dispose();

    /// <inheritdoc/>
    public async ValueTask<FetchResponse> FetchAsync(CanonicalUrl url, FetchPurpose purpose, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(url);
        using var watch = FetchWatch.Begin(url);
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(_settings.Timeout);
        for (var tries = 1; ; tries++)
        {
            Invariant.Check(tries <= 2);
            try
            {
                using var request = Request(url);
                using var message = await _client.SendAsync(request, deadline.Token).ConfigureAwait(false);
                var response = await _reader.ReadAsync(url, message, purpose, deadline.Token).ConfigureAwait(false);
                return watch.End(_cookies?.Take(url, response.Headers) == true ? response with { ChangedCookies = true } : response);
            }
            catch (HttpRequestException failure) when (tries == 1 && failure.HttpRequestError == HttpRequestError.ResponseEnded)
            {
                // The server closed the connection before it sent anything. Simple servers do that under load, to about one connection in
                // twenty, without reading the request.
                watch.Resends();
            }
            catch (Exception failure) when (failure is HttpRequestException or IOException or OperationCanceledException)
            {
                cancellationToken.ThrowIfCancellationRequested();
                var isLate = failure is OperationCanceledException || deadline.IsCancellationRequested;
                return watch.End(new FetchResponse { Problem = isLate ? FetchProblem.Timeout : FetchProblems.Classify(failure, HasProxy) });
            }
        }
    }

    private HttpRequestMessage Request(CanonicalUrl url)
    {
        // The URL standard allows hosts that cannot be in the DNS, such as "a..b".
        if (!Uri.TryCreate(url.Text, Verbatim, out var uri))
        {
            throw new FetchException(FetchProblem.NameUnknown);
        }

        if (HasProxy && AddressGuard.AddressesIn(url.Host)?.Any(address => _guard.Allows(address, url.Port)) == false)
        {
            throw new FetchException(FetchProblem.AddressForbidden);
        }

        var request = new HttpRequestMessage(HttpMethod.Get, uri)
        {
            Version = _settings.Http2 ? HttpVersion.Version20 : HttpVersion.Version11,
        };
        Add("User-Agent", _settings.UserAgent);
        Add("Accept", "text/html,application/xhtml+xml;q=0.9,*/*;q=0.5");
        Add("Accept-Encoding", "gzip, deflate, br, zstd");
        Add("Cookie", _cookies?.HeaderFor(url));
        return request;

        void Add(string name, string? value)
        {
            if (value is { Length: > 0 })
            {
                request.Headers.TryAddWithoutValidation(name, value);
            }
        }
    }
}
