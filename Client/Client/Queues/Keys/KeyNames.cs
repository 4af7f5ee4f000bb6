using System.Text;
using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>Converts keys between text and bytes.</summary>
internal static class KeyNames
{
    /// <exception cref="WetwareException">The key is too long.</exception>
    public static byte[] Encode(string key)
    {
        ArgumentException.ThrowIfNullOrEmpty(key);
        var bytes = Encoding.UTF8.GetBytes(key);
        PeerText.Require("a key", bytes.Length, ExceededLimit.Of(QueueLimits.KeyNameBytesMax));
        return bytes;
    }

    /// <summary>Encodes a key into a pooled buffer, which the caller must return.</summary>
    /// <exception cref="WetwareException">The key is too long.</exception>
    public static PooledBuffer EncodePooled(string key)
    {
        ArgumentException.ThrowIfNullOrEmpty(key);
        var length = Encoding.UTF8.GetByteCount(key);
        PeerText.Require("a key", length, ExceededLimit.Of(QueueLimits.KeyNameBytesMax));
        var bytes = PooledBuffer.Rent();
        bytes.Advance(Encoding.UTF8.GetBytes(key, bytes.GetSpan(length)));
        return bytes;
    }

    public static string Decode(ReadOnlyMemory<byte> key) => Encoding.UTF8.GetString(key.Span);
}
