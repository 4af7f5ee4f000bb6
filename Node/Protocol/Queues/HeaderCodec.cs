using Wetware.Capnp;

namespace Wetware.Protocol.Queues;

/// <summary>Encodes the headers of messages.</summary>
public static class HeaderCodec
{
    private static readonly IReadOnlyDictionary<string, string> s_none = new Dictionary<string, string>();

    /// <summary>Encodes headers.</summary>
    /// <param name="headers">Their names and values; none if null.</param>
    /// <returns>The bytes; empty if there are no headers.</returns>
    public static ReadOnlyMemory<byte> Encode(IReadOnlyDictionary<string, string>? headers)
    {
        if (headers is null || headers.Count == 0)
        {
            return default;
        }

        using var message = new MessageBuilder();
        var list = message.InitRoot<Generated.Headers.Builder>().InitList(headers.Count);
        var i = 0;
        foreach (var (name, value) in headers)
        {
            var header = list[i++];
            header.SetName(name);
            header.SetValue(value);
        }

        return message.ToArray();
    }

    /// <summary>Decodes headers. If a name occurs several times, its last value counts.</summary>
    /// <exception cref="DecodeException">The bytes are malformed.</exception>
    public static IReadOnlyDictionary<string, string> Decode(ReadOnlyMemory<byte> bytes)
    {
        if (bytes.IsEmpty)
        {
            return s_none;
        }

        using var message = new MessageReader();
        message.Open(bytes);
        var headers = new Dictionary<string, string>(StringComparer.Ordinal);
        var left = (long)bytes.Length;
        foreach (var header in message.GetRoot<Generated.Headers.Reader>().List)
        {
            // Pointers can share a text, and empty structs take no room. So a small message could claim any size.
            left -= sizeof(ulong) + header.Name.Utf8.Length + header.Value.Utf8.Length;
            headers[header.Name.ToString()] =
                left >= 0 ? header.Value.ToString() : throw new DecodeException("the headers are larger than their encoding");
        }

        return headers;
    }
}
