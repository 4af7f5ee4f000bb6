using System.Diagnostics;
using System.Diagnostics.Metrics;
using Microsoft.AspNetCore.Http;
using Wetware.Core;

namespace Wetware.AspNetCore.Api.Pipeline;

/// <summary>
/// Measures the requests under <c>/v1</c>. No metric attribute contains text from the client, so the number of series is bounded.
/// </summary>
internal static class RequestMetrics
{
    private static readonly Histogram<double> s_duration = WetwareTelemetry.Meter.CreateHistogram(
        "wetware.http.request.duration",
        "s",
        "Duration of requests to the HTTP API.",
        tags: null,
        WetwareTelemetry.Seconds
    );

    private static readonly UpDownCounter<long> s_active = WetwareTelemetry.Meter.CreateUpDownCounter<long>(
        "wetware.http.active_requests",
        "{request}",
        "Requests and streams of the HTTP API in progress."
    );

    public static RequestDelegate Around(string route, RequestDelegate next) =>
        context => s_duration.Enabled || s_active.Enabled ? MeasureAsync(context, route, next) : next(context);

    private static async Task MeasureAsync(HttpContext context, string route, RequestDelegate next)
    {
        var method = context.Request.Method is "GET" or "HEAD" or "POST" or "PUT" or "PATCH" or "DELETE" or "OPTIONS"
            ? context.Request.Method
            : "_OTHER";
        var tags = new TagList { { "http.route", route }, { "http.request.method", method } };
        var started = Stopwatch.GetTimestamp();
        var status = StatusCodes.Status500InternalServerError;
        s_active.Add(1, tags);
        try
        {
            await next(context);
            status = context.Response.StatusCode;
        }
        finally
        {
            s_active.Add(-1, tags);
            tags.Add("http.response.status_code", status);
            s_duration.Record(Stopwatch.GetElapsedTime(started).TotalSeconds, tags);
        }
    }
}
