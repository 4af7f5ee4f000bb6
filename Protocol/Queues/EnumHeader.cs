using Wetware.Capnp;

namespace Wetware.Protocol.Queues;

/// <summary>
/// The header in which a JSON message has the names of its enums, so that its payload is ordinary JSON. Like a trace context, it is no part
/// of any hash, and is left out where it would exceed a size limit. Safe for concurrent use.
/// </summary>
internal sealed class EnumHeader(string names)
{
    public const string Name = "ww-enums";

    /// <summary>An upper bound on the bytes that an operation takes in a command, besides its payload, key and headers.</summary>
    private const int OperationBytes = 256;

    private readonly ReadOnlyMemory<byte> _alone = HeaderCodec.Encode(
        new Dictionary<string, string>(StringComparer.Ordinal) { [Name] = names }
    );

    /// <summary>Returns the header's value in UTF-8; empty if it is absent, or the headers are malformed.</summary>
    public static ReadOnlySpan<byte> Find(ReadOnlyMemory<byte> headers)
    {
        if (headers.IsEmpty)
        {
            return default;
        }

        try
        {
            using var message = new ScratchReader(headers);
            foreach (var header in message.GetRoot<Generated.Headers.Reader>().List)
            {
                if (header.Name.Equals(Name))
                {
                    // A reader may work on a copy, which it reuses.
                    var value = header.Value.Utf8;
                    return headers.Span.Overlaps(value) ? value : value.ToArray();
                }
            }

            return default;
        }
        catch (DecodeException)
        {
            return default;
        }
    }

    public static IReadOnlyDictionary<string, string>? Without(IReadOnlyDictionary<string, string>? headers) =>
        headers?.ContainsKey(Name) == true ? headers.Where(static one => one.Key != Name).ToDictionary(StringComparer.Ordinal) : headers;

    /// <summary>Removes the header from as many messages as it takes for their command to fit.</summary>
    public static void MakeRoom(Span<QueueOperation> operations)
    {
        var excess = -(long)QueueLimits.CommandBytesMax;
        foreach (ref readonly var operation in operations)
        {
            excess += OperationBytes + (long)operation.Payload.Length + operation.Headers.Length + (operation.Key?.Length ?? 0);
        }

        for (var i = 0; i < operations.Length && excess > 0; i++)
        {
            var rest = HeaderCodec.Encode(Without(HeaderCodec.Decode(operations[i].Headers)));
            excess -= operations[i].Headers.Length - rest.Length;
            operations[i] = operations[i] with { Headers = rest };
        }
    }

    /// <summary>Adds the header to encoded ones, unless the result would have more than <c>bytesMax</c> bytes.</summary>
    public ReadOnlyMemory<byte> AddTo(ReadOnlyMemory<byte> headers, long bytesMax)
    {
        // A handler that forwards the headers of its own message must not pass on the names of another build.
        var all = headers.IsEmpty
            ? _alone
            : HeaderCodec.Encode(
                new OrderedDictionary<string, string>(HeaderCodec.Decode(headers), StringComparer.Ordinal) { [Name] = names }
            );
        return all.Length <= bytesMax ? all : headers;
    }
}
