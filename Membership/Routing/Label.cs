using System.Text;
using Wetware.Protocol.Routing;

namespace Wetware.Membership.Routing;

/// <summary>
/// UTF-8 text by which the routing table indexes peers: a peer id, a host name or a "key=value" label. Immutable and ordered by its bytes.
/// The first eight bytes are also stored as a number, which decides most comparisons. Invariant: the text contains no zero byte, so padding
/// that number with zeros keeps the order.
/// </summary>
public sealed class Label
{
    private readonly byte[] _bytes;

    internal Label(ReadOnlySpan<byte> bytes)
    {
        _bytes = bytes.ToArray();
        Head = IndexKey.HeadOf(bytes);
        Neck = bytes.Length > sizeof(ulong) ? IndexKey.HeadOf(bytes[sizeof(ulong)..]) : 0;
    }

    /// <summary>The text in UTF-8.</summary>
    public ReadOnlySpan<byte> Bytes => _bytes;

    /// <summary>The first eight bytes, most significant first, padded with zeros.</summary>
    internal ulong Head { get; }

    /// <summary>Bytes 8 to 15 of the text, most significant first, padded with zeros.</summary>
    internal ulong Neck { get; }

    /// <summary>
    /// Of a "key=value" label whose value is a number, its <see cref="NumericKey"/>. Of that key, the label. Otherwise null.
    /// </summary>
    internal Label? Twin { get; private set; }

    /// <summary>Where the number starts, if there is a <see cref="Twin"/>; otherwise zero.</summary>
    internal int NumberAt { get; private init; }

    /// <summary>Makes a "key=value" label.</summary>
    internal static Label OfMeta(ReadOnlySpan<byte> bytes)
    {
        // A name can contain '=', but a number cannot.
        var valueAt = bytes.LastIndexOf((byte)'=') + 1;
        if (Condition.ParseNumber(bytes[valueAt..]) is not { } number)
        {
            return new Label(bytes);
        }

        Span<byte> key = stackalloc byte[Limits.LabelBytesMax + NumericKey.ExtraBytesMax];
        var label = new Label(bytes) { NumberAt = valueAt };
        label.Twin = new Label(key[..NumericKey.Write(bytes, valueAt, number, key)]) { NumberAt = valueAt, Twin = label };
        return label;
    }

    /// <summary>Orders by bytes; null comes first.</summary>
    internal static int Compare(Label? left, Label? right)
    {
        if (ReferenceEquals(left, right))
        {
            return 0;
        }

        if (left is null || right is null)
        {
            return left is null ? -1 : 1;
        }

        return left.Head != right.Head ? left.Head.CompareTo(right.Head) : left.Bytes.SequenceCompareTo(right.Bytes);
    }

    /// <summary>The text.</summary>
    public override string ToString() => Encoding.UTF8.GetString(_bytes);
}
