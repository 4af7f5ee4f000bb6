using System.Runtime.CompilerServices;

namespace Wetware.Capnp;

/// <summary>Tells why a message has used up its traversal limit: because it amplifies, or because its reader repeats reads.</summary>
/// <remarks>
/// A loop that reads <c>track.Points[i]</c> 1,000 times is charged for the list 1,000 times. So is a single pass over a hostile message
/// with 1,000 pointers to one list. A walk that follows each pointer once tells them apart: it finds no more words than the first message
/// has, but 1,000 times as many as the second has. The walk has a budget of its own, because other threads may read meanwhile.
/// </remarks>
internal static class Amplification
{
    /// <summary>Whether the message is well-formed, and one pass over it reads about as many words as it has.</summary>
    public static bool IsAbsent(MessageArena message, long wordsMax)
    {
        long left = Limits.AmplificationWordsMax;
        try
        {
            for (var id = 0u; id < message.SegmentCount; id++)
            {
                left += message.GetSegment(id).Length / 8;
            }

            left = Math.Min(left, wordsMax);
            var first = message.GetSegment(0);
            return Follow(first, first.Start, message.Nesting, ref left);
        }
        catch (DecodeException)
        {
            // The size of what lies behind a malformed pointer is unknown.
            return false;
        }
    }

    private static bool Follow(Segment segment, long position, int nesting, ref long left)
    {
        var pointer = Load(segment, position);
        if (pointer.IsNull)
        {
            return true;
        }

        var target = position + 8 + ((long)pointer.Offset << 3);
        pointer = WireReader.Land(ref segment, pointer, ref target, isCharged: false);
        if (pointer.Kind is not (WirePointer.StructKind or WirePointer.ListKind))
        {
            return pointer.IsCapability;
        }

        if (nesting <= 0 || !RuntimeHelpers.TryEnsureSufficientExecutionStack())
        {
            return false;
        }

        if (pointer.Kind == WirePointer.StructKind)
        {
            left -= pointer.StructWords;
            return FollowAll(segment, target + (8L * pointer.DataWords), pointer.PointerCount, nesting - 1, ref left);
        }

        if (pointer.ElementSize == ElementSize.InlineComposite)
        {
            return FollowStructs(segment, target, pointer.ListCount, nesting - 1, ref left);
        }

        var bits = Wire.BitsOf(pointer.ElementSize);
        left -= bits == 0 ? pointer.ListCount : Wire.WordsOfBits((long)pointer.ListCount * bits);
        return FollowAll(segment, target, pointer.ElementSize == ElementSize.Pointer ? pointer.ListCount : 0, nesting - 1, ref left);
    }

    private static bool FollowStructs(Segment segment, long start, int words, int nesting, ref long left)
    {
        var tag = Load(segment, start);
        left -= 1 + Math.Max(words, (long)tag.TagCount * Math.Max(1, tag.StructWords));
        for (var i = 0L; i < tag.TagCount && tag.PointerCount > 0; i++)
        {
            if (!FollowAll(segment, start + (8 * (1 + (i * tag.StructWords) + tag.DataWords)), tag.PointerCount, nesting, ref left))
            {
                return false;
            }
        }

        return left >= 0;
    }

    private static bool FollowAll(Segment segment, long start, int count, int nesting, ref long left)
    {
        for (var i = 0L; i < count && left >= 0; i++)
        {
            if (!Follow(segment, start + (8 * i), nesting, ref left))
            {
                return false;
            }
        }

        return left >= 0;
    }

    private static WirePointer Load(Segment segment, long position)
    {
        var bytes = segment.Bytes;
        return WirePointer.Load(bytes, WireReader.Bound(segment, bytes, position, 1));
    }
}
