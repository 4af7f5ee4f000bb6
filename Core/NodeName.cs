using System.Globalization;

namespace Wetware.Core;

/// <summary>
/// The short name by which commands, logs and metrics show a node: the last five bytes of its peer id, as ten hexadecimal digits. The
/// node's Raft id (its NodeId) starts with the same bytes. The name lasts as long as the node's key. It is for people, and proves no
/// identity.
/// </summary>
internal static class NodeName
{
    internal const int Bits = 40;

    /// <summary>
    /// The minimum number of digits in an abbreviated name. Shorter text matches no node, because a mistyped word would too often match
    /// one.
    /// </summary>
    private const int DigitsMin = 4;

    /// <summary>Returns the name of a peer.</summary>
    public static string Of(in PeerId peer) => Format(peer.Tail & ((1UL << Bits) - 1));

    /// <summary>Whether a text is the name of a peer, or its first four or more digits. Several peers can match.</summary>
    public static bool Matches(in PeerId peer, ReadOnlySpan<char> text) =>
        text.Length >= DigitsMin && Of(peer).AsSpan().StartsWith(text, StringComparison.OrdinalIgnoreCase);

    /// <summary>Writes the name of a peer as UTF-8, and returns its length.</summary>
    internal static int Write(in PeerId peer, Span<byte> text)
    {
        Invariant.Check((peer.Tail & ((1UL << Bits) - 1)).TryFormat(text, out var length, "x10", CultureInfo.InvariantCulture));
        return length;
    }

    internal static string Format(ulong number)
    {
        Invariant.Check(number >> Bits == 0);
        return number.ToString("x10", CultureInfo.InvariantCulture);
    }
}
