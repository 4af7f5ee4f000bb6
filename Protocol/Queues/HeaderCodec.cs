using Wetware.Capnp;

namespace Wetware.Protocol.Queues;

/// <summary>Encodes the headers of messages.</summary>
internal static class HeaderCodec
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

        var headers = new Dictionary<string, string>(StringComparer.Ordinal);
        Read(bytes, headers);
        return headers;
    }

    /// <summary>Encodes headers without an allocation.</summary>
    internal static void Encode(List<KeyValuePair<string, string>> headers, PooledBuffer output)
    {
        using var message = ScratchBuilder.Begin();
        var list = message.InitRoot<Generated.Headers.Builder>().InitList(headers.Count);
        for (var i = 0; i < headers.Count; i++)
        {
            list[i].SetName(headers[i].Key);
            list[i].SetValue(headers[i].Value);
        }

        message.WriteTo(output);
    }

    /// <summary>Whether <see cref="Decode"/> would succeed. It allocates nothing for well-formed headers.</summary>
    internal static bool IsWellFormed(ReadOnlyMemory<byte> bytes)
    {
        try
        {
            if (!bytes.IsEmpty)
            {
                Read(bytes, headers: null);
            }

            return true;
        }
        catch (DecodeException)
        {
            return false;
        }
    }

    private static void Read(ReadOnlyMemory<byte> bytes, Dictionary<string, string>? headers)
    {
        using var message = new ScratchReader(bytes);
        var left = (long)bytes.Length;
        foreach (var header in message.GetRoot<Generated.Headers.Reader>().List)
        {
            var name = header.Name;
            var value = header.Value;

            // In Cap'n Proto, many pointers can share one text, and empty structs take no space, so a small message could decode to any
            // size. Limit the decoded size to the encoded size.
            left -= sizeof(ulong) + name.Length + value.Length;
            if (left < 0)
            {
                throw new DecodeException("the headers are larger than their encoding");
            }

            headers?[name.ToString()] = value.ToString();
        }
    }
}
