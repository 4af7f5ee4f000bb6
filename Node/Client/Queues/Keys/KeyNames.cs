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

    public static string Decode(ReadOnlyMemory<byte> key) => Encoding.UTF8.GetString(key.Span);
}
