using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Wetware.AspNetCore.Api.Contracts;

namespace Wetware.AspNetCore.Api.Pipeline;

/// <summary>A response as data, so that it can be stored for a repeated request.</summary>
internal sealed record Reply(int Status, string MediaType = "", ReadOnlyMemory<byte> Body = default)
{
    public const string JsonType = "application/json";
    public const string RawType = "application/octet-stream";

    private const int PartBytes = 64 << 10;

    /// <summary>No content. Also the result of a route that has streamed its response.</summary>
    public static Reply None { get; } = new(StatusCodes.Status204NoContent);

    /// <summary>The revision for the ETag; 0 for none.</summary>
    public ulong Revision { get; init; }

    public bool IsReplayed { get; init; }

    /// <summary>
    /// Releases the leases in this response. It is called if the response cannot be delivered; null if there is nothing to release.
    /// </summary>
    public Func<Task>? Undo { get; init; }

    public static Reply Json<T>(T value, int status = StatusCodes.Status200OK) =>
        new(status, JsonType, JsonSerializer.SerializeToUtf8Bytes(value, ApiJson.Options));

    public static Reply Raw(ReadOnlyMemory<byte> bytes) => new(StatusCodes.Status200OK, RawType, bytes);

    public static Reply Of(Problem problem) => Json(problem, problem.Status) with { MediaType = Problem.MediaType };

    /// <summary>
    /// Releases the leases of an undelivered response. A failure is ignored, because the leases then expire by themselves.
    /// </summary>
    public async Task DiscardAsync() => await (Undo?.Invoke() ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    public async Task WriteAsync(HttpResponse response, CancellationToken stop)
    {
        var headers = response.Headers;
        response.StatusCode = Status;
        headers.ETag = Revision > 0 ? $"\"{Revision}\"" : null;
        headers.WWWAuthenticate = Status == StatusCodes.Status401Unauthorized ? "Bearer" : null;
        headers.RetryAfter = Status is StatusCodes.Status429TooManyRequests or StatusCodes.Status503ServiceUnavailable ? "1" : null;
        headers["Idempotent-Replayed"] = IsReplayed ? "true" : null;
        if (MediaType.Length > 0)
        {
            (response.ContentType, response.ContentLength) = (MediaType, Body.Length);
        }

        await WriteInPartsAsync(response, Body, stop);
    }

    /// <summary>The web server copies each write into its buffer, so one write would duplicate a large body in memory.</summary>
    public static async ValueTask WriteInPartsAsync(HttpResponse response, ReadOnlyMemory<byte> body, CancellationToken stop)
    {
        for (var at = 0; at < body.Length; at += PartBytes)
        {
            await response.Body.WriteAsync(body.Slice(at, Math.Min(PartBytes, body.Length - at)), stop);
        }
    }
}
