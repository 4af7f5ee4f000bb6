using System.Diagnostics;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// Carries a trace in the headers of messages, as the application's <see cref="DistributedContextPropagator"/> does in those of HTTP. The
/// trace context is omitted if it would make a message or a command exceed its size limit.
/// </summary>
internal static class TraceHeaders
{
    /// <summary>
    /// The most bytes of an encoded trace context. A larger one is cut down to its first field, which identifies the span.
    /// </summary>
    private const int BytesMax = 2 << 10;

    /// <summary>An upper bound on the bytes that an operation takes in a command, besides its payload, key and headers.</summary>
    private const int OperationBytes = 256;

    /// <summary>
    /// The span to pass on, or null. ASP.NET Core creates a span for the log scope of each request, even in an application that traces
    /// nothing. That span is ignored, so that messages do not grow needlessly.
    /// </summary>
    public static Activity? Current =>
        Activity.Current is var span
        && span is { Recorded: false, OperationName: "Microsoft.AspNetCore.Hosting.HttpRequestIn", Source.Name: "", ParentId: null }
        && !WetwareTelemetry.Activities.HasListeners()
            ? null
            : span;

    /// <summary>Whether a message of the given size has room for a trace context.</summary>
    public static bool Fit(int bytes, in QueueOptions queue) =>
        bytes + BytesMax <= QueueLimits.PayloadBytesMax && (queue.BytesMax == 0 || (ulong)(bytes + BytesMax) <= queue.BytesMax);

    /// <summary>Adds a trace context to each message that the operations publish, unless the message already has one.</summary>
    /// <returns>
    /// The pooled buffer with the encoded headers, which the caller must return to its pool; null if no message takes a trace context.
    /// </returns>
    public static PooledBuffer? Add(Activity trace, Span<QueueOperation> operations)
    {
        var count = 0L;
        var room = (long)QueueLimits.CommandBytesMax;
        foreach (ref readonly var operation in operations)
        {
            count += operation.TakesTrace ? 1 : 0;
            room -= OperationBytes + (long)operation.Payload.Length + operation.Headers.Length + (operation.Key?.Length ?? 0);
        }

        if (count == 0)
        {
            return null;
        }

        var fields = Pool<Fields>.Rent();
        var encoded = Encode(trace, fields);
        foreach (ref var operation in fields.Count > 0 && count * encoded.Written.Length <= room ? operations : [])
        {
            if (operation.TakesTrace)
            {
                operation = operation with { Headers = operation.Headers.IsEmpty ? encoded.Written : Merge(operation.Headers, fields) };
            }
        }

        fields.Clear();
        Pool<Fields>.Return(fields);
        return encoded;
    }

    /// <summary>Parses the trace context in message headers; returns the default if they contain no valid context.</summary>
    public static ActivityContext ContextOf(IReadOnlyDictionary<string, string>? headers)
    {
        DistributedContextPropagator.Current.ExtractTraceIdAndState(headers, Get, out var parent, out var state);
        return ActivityContext.TryParse(parent, state, isRemote: true, out var context) ? context : default;
    }

    public static IEnumerable<KeyValuePair<string, string?>> BaggageOf(IReadOnlyDictionary<string, string>? headers) =>
        DistributedContextPropagator.Current.ExtractBaggage(headers, Get) ?? [];

    /// <summary>The id of the trace that has published a message; null for none. Wolverine keeps its context in the header parent-id.</summary>
    public static string? FindTraceId(ReadOnlyMemory<byte> encoded) =>
        HeaderCodec.IsWellFormed(encoded)
        && HeaderCodec.Decode(encoded) is var headers
        && ActivityContext.TryParse(
            headers.GetValueOrDefault("traceparent") ?? headers.GetValueOrDefault("parent-id"),
            traceState: null,
            out var context
        )
            ? context.TraceId.ToHexString()
            : null;

    private static void Get(object? headers, string name, out string? value, out IEnumerable<string>? values)
    {
        value = (headers as IReadOnlyDictionary<string, string>)?.GetValueOrDefault(name);
        values = null;
    }

    private static PooledBuffer Encode(Activity trace, Fields fields)
    {
        DistributedContextPropagator.Current.Inject(trace, fields, static (fields, name, value) => ((Fields)fields!).Add(new(name, value)));
        var encoded = PooledBuffer.Rent();
        HeaderCodec.Encode(fields, encoded);
        if (encoded.Written.Length >= BytesMax)
        {
            fields.RemoveRange(1, fields.Count - 1);
            encoded.Clear();
            HeaderCodec.Encode(fields, encoded);
        }

        return encoded;
    }

    private static ReadOnlyMemory<byte> Merge(ReadOnlyMemory<byte> own, Fields fields)
    {
        var headers = new Dictionary<string, string>(HeaderCodec.Decode(own), StringComparer.Ordinal);
        if (headers.ContainsKey(fields[0].Key))
        {
            return own;
        }

        foreach (var (name, value) in fields)
        {
            headers.TryAdd(name, value);
        }

        return HeaderCodec.Encode(headers);
    }

    private sealed class Fields : List<KeyValuePair<string, string>>;
}
