using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Wetware.Protocol.Crawls;

namespace Wetware.Crawler.Fetch;

/// <summary>Sets up .NET's HTTP client for servers that cannot be trusted.</summary>
internal static class HttpStack
{
    public static SocketsHttpHandler Create(FetcherOptions options, Dialer dialer, bool keepsConnections) =>
        new()
        {
            AllowAutoRedirect = false,
            UseCookies = false,
            UseProxy = options.Settings.Proxy.Length > 0,
            Proxy = FetchRules.ProxyOf(options.Settings) is { } proxy ? Through(proxy) : null,
            ConnectCallback = (context, cancellationToken) => dialer.ConnectAsync(context.DnsEndPoint, cancellationToken),
            PlaintextStreamFilter = static (context, _) => ValueTask.FromResult(Filter(context)),
            ConnectTimeout = options.ConnectTimeout,
            PooledConnectionLifetime = keepsConnections ? TimeSpan.FromMinutes(5) : TimeSpan.Zero,
            PooledConnectionIdleTimeout = TimeSpan.FromMilliseconds(Limits.IdleMillisecondsMax),
            MaxResponseDrainSize = 64 << 10,
            MaxResponseHeadersLength = Limits.HeaderBytesMax >> 10,
            RequestHeaderEncodingSelector = (_, _) => Encoding.Latin1,
            ResponseHeaderEncodingSelector = (_, _) => Encoding.Latin1,
            SslOptions =
            {
                CertificateChainPolicy = Trust(options.Settings),
                RemoteCertificateValidationCallback = new CertificateCheck(options.Settings).Accepts,
            },
            // The crawled sites receive no trace headers. This also turns off the spans that .NET itself creates for requests.
            ActivityHeadersPropagator = null,
        };

    private static Stream Filter(SocketsHttpPlaintextStreamFilterContext context) =>
        context.NegotiatedHttpVersion.Major == 1 && context.InitialRequestMessage.Method == HttpMethod.Get
            ? new Http1Stream(context.PlaintextStream)
            : context.PlaintextStream;

    private static WebProxy Through(Uri proxy) =>
        new($"{proxy.Scheme}://{proxy.Authority}")
        {
            Credentials = Array.ConvertAll(proxy.UserInfo.Split(':', 2), Uri.UnescapeDataString) is [not "" and var user, .. var password]
                ? new NetworkCredential(user, string.Concat(password))
                : null,
        };

    private static X509ChainPolicy Trust(FetchSettings settings)
    {
        // Turn off downloads of issuer certificates and revocation lists. The server's certificate chooses their URLs, and those requests
        // would bypass the check for forbidden addresses.
        var policy = new X509ChainPolicy { DisableCertificateDownloads = true, RevocationMode = X509RevocationMode.NoCheck };
        policy.CustomTrustStore.AddRange(FetchRules.RootsOf(settings));
        policy.TrustMode = policy.CustomTrustStore.Count > 0 ? X509ChainTrustMode.CustomRootTrust : X509ChainTrustMode.System;
        return policy;
    }
}
