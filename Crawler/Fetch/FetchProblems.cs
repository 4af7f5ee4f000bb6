namespace Wetware.Crawler.Fetch;

/// <summary>Maps exceptions of the HTTP stack to fetch problems.</summary>
internal static class FetchProblems
{
    public static FetchResponse Classify(Exception failure, bool hasProxy)
    {
        var problem = (failure as HttpRequestException)?.HttpRequestError switch
        {
            _ when failure.GetBaseException() is FetchException known => known.Problem,
            // A load balancer without a working backend accepts the connection and closes it during the handshake. That is an outage, not a
            // TLS error.
            HttpRequestError.SecureConnectionError when failure.InnerException is IOException => FetchProblem.ProtocolBroken,
            HttpRequestError.SecureConnectionError => FetchProblem.TlsFailed,
            HttpRequestError.ConnectionError => FetchProblem.ConnectFailed,
            HttpRequestError.ProxyTunnelError => FetchProblem.ProxyFailed,
            HttpRequestError.ConfigurationLimitExceeded => FetchProblem.TooLarge,
            _ => FetchProblem.ProtocolBroken,
        };
        return new FetchResponse
        {
            Problem = hasProxy && problem is FetchProblem.ConnectFailed or FetchProblem.NameUnknown ? FetchProblem.ProxyFailed : problem,
            Cause =
                failure.GetBaseException() is FetchException own ? own.Cause
                : problem == FetchProblem.TlsFailed
                    ? "the handshake was refused: " + TextCut.At(failure.GetBaseException().Message, Limits.TextCharactersMax)
                : "",
        };
    }
}
