using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Globalization;
using Wetware.Core;

namespace Wetware.Crawler.Fetch;

/// <summary>
/// Telemetry for one fetch: an HTTP client span and a duration. The metric does not contain the server's name, because the number of
/// servers is unlimited. The default value records nothing.
/// </summary>
internal readonly struct FetchWatch : IDisposable
{
    private readonly Activity? _span;
    private readonly long _started;

    private FetchWatch(Activity? span) => (_span, _started) = (span, Stopwatch.GetTimestamp());

    private static Histogram<double> Duration { get; } =
        WetwareTelemetry.Meter.CreateHistogram(
            "wetware.crawl.fetch.duration",
            "s",
            "Duration of the HTTP requests of crawls, including bodies.",
            tags: null,
            WetwareTelemetry.Seconds
        );

    /// <summary>Begins to watch a fetch.</summary>
    public static FetchWatch Begin(CanonicalUrl url)
    {
        var span = WetwareTelemetry.Activities.StartActivity("GET", ActivityKind.Client);
        if (span is { IsAllDataRequested: true })
        {
            span.SetTag("http.request.method", "GET");
            span.SetTag("url.full", url.Text);
            span.SetTag("server.address", url.Host);
            span.SetTag("server.port", url.Port);
        }

        return new FetchWatch(span);
    }

    /// <summary>Records that the request is sent again.</summary>
    public void Resends(int count) => _span?.SetTag("http.request.resend_count", count);

    /// <summary>Records the response, or why there is none.</summary>
    /// <returns>The response that was passed in.</returns>
    public FetchResponse End(FetchResponse response)
    {
        if (_started == 0)
        {
            return response;
        }

        var error =
            response.Problem != FetchProblem.None ? SpanErrors.Word(response.Problem)
            : response.Status >= 400 ? response.Status.ToString(CultureInfo.InvariantCulture)
            : null;
        var tags = new TagList { { "http.request.method", "GET" } };
        if (response.Status != 0)
        {
            tags.Add("http.response.status_code", response.Status);
            _span?.SetTag("http.response.status_code", response.Status);
        }

        if (error is not null)
        {
            tags.Add("error.type", error);
            _span.Fail(error);
        }

        Duration.Record(Stopwatch.GetElapsedTime(_started).TotalSeconds, tags);
        return response;
    }

    public void Dispose() => _span?.Dispose();
}
