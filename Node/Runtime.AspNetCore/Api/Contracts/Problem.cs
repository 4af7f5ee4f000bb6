using System.ComponentModel;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;
using Wetware.Core;

namespace Wetware.AspNetCore.Api.Contracts;

/// <summary>Problem details (RFC 9457).</summary>
internal sealed record Problem(
    int Status,
    [property: Description("The reason, for programs: such as not-found, conflict, exhausted, unavailable or outcome-unknown.")]
        string Code,
    [property: Description("The reason, for people.")] string Detail
)
{
    public const string MediaType = "application/problem+json";

    public string Type { get; } = "about:blank";

    public string Title { get; } = ReasonPhrases.GetReasonPhrase(Status);

    [Description("The name of the exceeded limit.")]
    public string? Limit { get; init; }

    /// <summary>
    /// Converts an expected failure to problem details. Returns null for any other exception, which is a bug that the web server logs.
    /// </summary>
    public static Problem? Of(Exception failure) =>
        failure switch
        {
            BadHttpRequestException bad => new(
                bad.StatusCode,
                ReasonPhrases.GetReasonPhrase(bad.StatusCode).Replace(' ', '-').ToLowerInvariant(),
                bad.Message
            ),
            Client.KeyReusedException => new(
                StatusCodes.Status422UnprocessableEntity,
                "unprocessable-entity",
                "the Idempotency-Key was used for another request"
            ),
            WetwareException known => new(
                StatusOf(known),
                JsonNamingPolicy.KebabCaseLower.ConvertName(known.Reason.ToString()),
                known.Message
            )
            {
                Limit = known.Limit?.Name,
            },
            _ => null,
        };

    private static int StatusOf(WetwareException failure) =>
        failure.Reason switch
        {
            FailureReason.Invalid => StatusCodes.Status400BadRequest,
            FailureReason.Denied => StatusCodes.Status403Forbidden,
            FailureReason.NotFound => StatusCodes.Status404NotFound,
            FailureReason.Conflict => StatusCodes.Status409Conflict,
            FailureReason.TooLarge => StatusCodes.Status413PayloadTooLarge,
            FailureReason.Exhausted => StatusCodes.Status429TooManyRequests,
            FailureReason.Unsupported => StatusCodes.Status501NotImplemented,
            _ => StatusCodes.Status503ServiceUnavailable,
        };
}
