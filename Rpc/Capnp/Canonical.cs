using Wetware.Core;

namespace Wetware.Capnp;

/// <summary>
/// The canonical form (encoding specification, "Canonicalization"): one segment, objects in preorder, no redundant words.
/// Equal structs have the same canonical form, so it can be hashed and signed.
/// </summary>
public static class Canonical
{
    /// <summary>The canonical form of a message with this struct as its root: one segment, without a segment table.</summary>
    /// <param name="root">The struct. It is read twice, so it counts twice against the traversal limit of its message.</param>
    /// <exception cref="DecodeException">The struct is malformed or contains a capability, which has no canonical form.</exception>
    public static byte[] Encode(StructReader root) => Encode(root, WireMeasure.Words(root) + 1);

    /// <summary>The canonical form of a struct whose size is already known. <c>words</c> includes the root pointer.</summary>
    internal static byte[] Encode(StructReader root, long words)
    {
        if (words > Limits.SegmentWordsMax)
        {
            DecodeException.Throw("the message is too large for one segment");
        }

        using var message = new MessageBuilder((int)words, (int)words);
        CanonicalCopier.CopyStruct(root, message.Root.Segment, 0);
        Invariant.Check(message.SegmentCount == 1);
        return message.DangerousGetSegmentBytes(0).ToArray();
    }

    /// <summary>Whether a message is in canonical form already.</summary>
    /// <exception cref="DecodeException">The message is malformed.</exception>
    public static bool IsCanonical(MessageReader message)
    {
        ArgumentNullException.ThrowIfNull(message);
        if (message.SegmentCount != 1 || message.Root.Kind is not (PointerKind.Struct or PointerKind.Null))
        {
            return false;
        }

        var canonical = message.Root.IsNull ? new byte[8] : Encode(message.Root.GetStruct());
        return canonical.AsSpan().SequenceEqual(message.DangerousGetSegmentBytes(0).Span);
    }
}
