using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json;

namespace Wetware.Core;

/// <summary>Marks tracing spans and metrics as failed, with an <c>error.type</c> from a small set of words.</summary>
internal static class SpanErrors
{
    /// <summary>The <c>error.type</c> for an enum value: its name in snake case, such as <c>lease_lost</c>.</summary>
    public static string Word<T>(T value)
        where T : struct, Enum =>
        Words<T>.Known.GetOrAdd(value, static value => JsonNamingPolicy.SnakeCaseLower.ConvertName(value.ToString()));

    /// <summary>The <c>error.type</c> for an exception: "canceled", its failure reason, or its type name.</summary>
    public static string Word(Exception failure) =>
        failure switch
        {
            OperationCanceledException => "canceled",
            WetwareException known => Word(known.Reason),
            _ => failure.GetType().FullName!,
        };

    /// <summary>Marks a span as failed.</summary>
    /// <param name="span">The span; null if it is not recorded.</param>
    /// <param name="type">The <c>error.type</c>.</param>
    /// <param name="reason">A sentence, for people.</param>
    public static void Fail(this Activity? span, string type, string? reason = null)
    {
        span?.SetTag("error.type", type);
        span?.SetStatus(ActivityStatusCode.Error, reason);
    }

    private static class Words<T>
        where T : struct, Enum
    {
        public static readonly ConcurrentDictionary<T, string> Known = new();
    }
}
