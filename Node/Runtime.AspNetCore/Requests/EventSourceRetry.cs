using Microsoft.AspNetCore.Http;

namespace Wetware.AspNetCore.Requests;

/// <summary>
/// A browser's EventSource connects again after a stream has ended, but gives up for good at any status other than 200 (HTML standard,
/// section 9.2). So a transient failure is sent to it with status 200, as a stream with one event.
/// </summary>
internal static class EventSourceRetry
{
    public const string MediaType = "text/event-stream";

    public static bool Accepts(HttpRequest request) =>
        HttpMethods.IsGet(request.Method) && request.Headers.Accept.ToString().Contains(MediaType, StringComparison.OrdinalIgnoreCase);

    public static Task WriteAsync(HttpResponse response, string problemJson)
    {
        response.ContentType = MediaType;
        return response.WriteAsync($"retry: 1000\nevent: problem\ndata: {problemJson}\n\n", CancellationToken.None);
    }
}
