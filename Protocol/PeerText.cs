using Wetware.Core;
using TextReader = Wetware.Capnp.TextReader;

namespace Wetware.Protocol;

/// <summary>
/// Names and paths from a peer. Their size is checked before they become strings, because strings do not count against the memory quota of
/// any connection.
/// </summary>
internal static class PeerText
{
    /// <summary>The longest text, in bytes. Each service has its own lower limit, with a more specific error.</summary>
    private const int TextBytesMax = 128 << 10;

    /// <exception cref="WetwareException">The text is too long.</exception>
    public static string Read(TextReader wire)
    {
        Require("a text", wire.Length, ExceededLimit.Of(TextBytesMax));
        return wire.ToString();
    }

    /// <exception cref="WetwareException">The size exceeds the limit.</exception>
    public static void Require(string what, long bytes, ExceededLimit limit)
    {
        if (bytes > limit.Value)
        {
            throw WetwareException.TooLarge(what, bytes, limit);
        }
    }
}
