using System.Net;
using System.Net.Sockets;
using Wetware.Core;
using Wetware.Protocol.Crawls;

namespace Wetware.Crawler.Fetch;

/// <summary>
/// Fetches over HTTP with a limit for each wait and each size, and only from allowed addresses. It keeps connections until it is
/// disposed.
/// </summary>
internal sealed class HttpFetcher : IFetcher, IDisposable
{
    /// <summary>
    /// Turns off Uri's canonicalization, so that the server receives exactly the path and query that were checked against robots.txt.
    /// </summary>
    private static readonly UriCreationOptions Verbatim = new() { DangerousDisablePathAndQueryCanonicalization = true };

    private readonly FetchSettings _settings;
    private readonly AddressGuard _guard;
    private readonly SiteAccess _access;
    private readonly ResponseReader _reader;
    private readonly HttpMessageInvoker _client;
    private readonly HttpMessageInvoker _closingClient;
    private readonly KeptOrigins _kept = new();
    private readonly SocketLimit _sockets;
    private readonly TimeProvider _time;

    /// <summary>Makes a fetcher.</summary>
    public HttpFetcher(FetcherOptions options, TimeProvider? time = null)
        : this(options, time ?? TimeProvider.System, Network.Real) { }

    internal HttpFetcher(FetcherOptions options, TimeProvider time, Network network)
    {
        ArgumentNullException.ThrowIfNull(options);
        options.Validate();
        _settings = options.Settings;
        _guard = new AddressGuard(_settings.AllowedNetworks);
        _access = new SiteAccess(_settings);
        _reader = new ResponseReader(_settings, _access, time);

        // With a proxy, addresses are not checked here, because every connection goes to the proxy that the settings name.
        var dialer = new Dialer(HasProxy ? (_, _) => true : _guard.Allows, network, time);
        _client = new HttpMessageInvoker(HttpStack.Create(options, dialer, keepsConnections: true));
        _closingClient = new HttpMessageInvoker(HttpStack.Create(options, dialer, keepsConnections: false));
        (_time, _sockets) = (time, network.Sockets);
    }

    private bool HasProxy => _settings.Proxy.Length > 0;

    /// <inheritdoc/>
    public void Dispose()
    {
        _client.Dispose();
        _closingClient.Dispose();
    }

    /// <inheritdoc/>
    public async ValueTask<FetchResponse> FetchAsync(FetchRequest request, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(request);
        using var counted = await _sockets.EnterAsync(cancellationToken).ConfigureAwait(false);
        using var watch = request.IsWatched ? FetchWatch.Begin(request.Url) : default;
        using var deadline = new FetchDeadline(_settings.Timeout, _time, cancellationToken);
        request.Permit?.Deadline = deadline;
        var client = !_sockets.IsTight && _kept.TryKeep(request.Url.Origin, _time.GetElapsedTime(0)) ? _client : _closingClient;
        for (var tries = 1; ; tries++)
        {
            Invariant.Check(tries <= Limits.SendsMax);
            try
            {
                request.Permit?.Visit?.BeginRequest(deadline);
                using var asked = Message(request);
                using var message = await client.SendAsync(asked, deadline.Token).ConfigureAwait(false);
                var response = await _reader.ReadAsync(request, message, deadline.Token).ConfigureAwait(false);
                return watch.End(response);
            }
            catch (HttpRequestException failure)
                when (!request.IsPaced && tries < Limits.SendsMax && failure.GetBaseException() is FetchException { IsStale: true })
            {
                watch.Resends(tries);
            }
            catch (Exception failure) when (failure is HttpRequestException or IOException or SocketException or OperationCanceledException)
            {
                // .NET does not wrap the SocketException of a connection that is reset just after it was accepted.
                cancellationToken.ThrowIfCancellationRequested();
                var isLate = failure is OperationCanceledException || deadline.Token.IsCancellationRequested;
                return watch.End(isLate ? new FetchResponse { Problem = FetchProblem.Timeout } : FetchProblems.Classify(failure, HasProxy));
            }
            finally
            {
                request.Permit?.Visit?.EndRequest();
            }
        }
    }

    private HttpRequestMessage Message(FetchRequest request)
    {
        var (url, earlier) = (request.Url, PageVersion.Parse(request.Validators, request.Url.Text));

        // The URL standard allows hosts that cannot be in the DNS, such as "a..b".
        if (!Uri.TryCreate(url.Text, Verbatim, out var uri))
        {
            throw new FetchException(FetchProblem.NameUnknown);
        }

        if (HasProxy && AddressGuard.AddressesIn(url.Host)?.Any(address => _guard.Allows(address, url.Port)) == false)
        {
            throw new FetchException(FetchProblem.AddressForbidden);
        }

        var message = new HttpRequestMessage(HttpMethod.Get, uri)
        {
            Version = _settings.Http2 ? HttpVersion.Version20 : HttpVersion.Version11,
        };
        Add(CrawlMark.Header, _settings.AllowedNetworks.Count > 0 ? "1" : null);
        foreach (var header in _access.HeadersFor(url))
        {
            message.Headers.TryAddWithoutValidation(header.Name, header.Value);
        }

        Add("User-Agent", _settings.UserAgent);
        Add("Accept", "text/html,application/xhtml+xml;q=0.9,*/*;q=0.5");
        Add("Accept-Encoding", "gzip, deflate, br, zstd");
        Add("Cookie", _access.CookiesFor(url, request.Cookies, request.Jar));
        Add("If-None-Match", earlier?.ETag);
        Add("If-Modified-Since", earlier?.LastModified);
        return message;

        void Add(string name, string? value)
        {
            if (value is { Length: > 0 } && !message.Headers.NonValidated.Contains(name))
            {
                message.Headers.TryAddWithoutValidation(name, value);
            }
        }
    }
}
