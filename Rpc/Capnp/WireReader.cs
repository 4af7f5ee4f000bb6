using System.Runtime.CompilerServices;

namespace Wetware.Capnp;

/// <summary>
/// Follows pointers of received messages. Each target is checked against its segment, each read counts against the message's traversal
/// limit, and each pointer counts against the nesting limit.
/// </summary>
internal static class WireReader
{
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static StructReader ReadStruct(Segment? segment, byte[] bytes, int position, int nesting)
    {
        if (segment is null)
        {
            return default;
        }

        var pointer = WirePointer.Load(bytes, position);
        if (pointer.IsNull)
        {
            return default;
        }

        var target = position + 8 + ((long)pointer.Offset << 3);
        if (pointer.Kind != WirePointer.StructKind)
        {
            pointer = FollowFar(ref segment, ref bytes, pointer, ref target);
            if (pointer.Kind != WirePointer.StructKind)
            {
                DecodeException.Throw("a struct was expected, but the message contains something else");
            }
        }

        var start = Visit(segment, bytes, target, pointer.StructWords, nesting);
        return new StructReader(segment, bytes, start, pointer.DataWords << 3, (ushort)pointer.PointerCount, (ushort)(nesting - 1));
    }

    public static ListReader ReadList(Segment? segment, byte[] bytes, int position, int nesting)
    {
        if (segment is null)
        {
            return default;
        }

        var pointer = WirePointer.Load(bytes, position);
        if (pointer.IsNull)
        {
            return default;
        }

        var target = position + 8 + ((long)pointer.Offset << 3);

        // No list is charged more than its count and a tag, except one of empty structs.
        return pointer.Kind == WirePointer.ListKind && pointer.ListCount < segment.Arena.RemainingWords
            ? ViewList(segment, bytes, pointer, target, nesting, isCovered: true)
            : ReadListSlowly(segment, bytes, pointer, target, nesting);
    }

    // One call handles a far pointer and a low budget, so that the usual path keeps no variable alive across a call.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static ListReader ReadListSlowly(Segment segment, byte[] bytes, WirePointer pointer, long target, int nesting)
    {
        pointer = FollowFar(ref segment, ref bytes, pointer, ref target);
        if (pointer.Kind != WirePointer.ListKind)
        {
            DecodeException.Throw("a list was expected, but the message contains something else");
        }

        return ViewList(segment, bytes, pointer, target, nesting, isCovered: false);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static ListReader ViewList(Segment segment, byte[] bytes, WirePointer pointer, long target, int nesting, bool isCovered)
    {
        var size = pointer.ElementSize;
        if (size == ElementSize.InlineComposite)
        {
            return ReadComposites(segment, bytes, pointer.ListCount, target, nesting, isCovered);
        }

        var count = pointer.ListCount;
        var bits = Wire.BitsOf(size);
        var words = Wire.WordsOfBits((long)count * bits);
        var start = Locate(segment, bytes, target, words, nesting);

        // Charge one word for each Void element. They have no size, so a small message could otherwise make its reader loop for very long.
        segment.Arena.Charge(bits == 0 ? count : words, isCovered);
        return size == ElementSize.Pointer
            ? new ListReader(segment, bytes, start, count, 64, 0, 1, (ushort)(nesting - 1), size)
            : new ListReader(segment, bytes, start, count, bits, bits, 0, (ushort)(nesting - 1), size);
    }

    /// <summary>Follows a pointer to a list of bytes: text or data.</summary>
    /// <param name="segment">The segment of the pointer. Receives the segment of the list.</param>
    /// <param name="bytes">The array of that segment. Receives the array of the list.</param>
    /// <param name="position">The position of the pointer.</param>
    /// <param name="nesting">The remaining levels of nesting.</param>
    /// <param name="start">Receives the position of the bytes.</param>
    /// <returns>The number of bytes; -1 if the pointer is null.</returns>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int ReadBytes(ref Segment? segment, ref byte[] bytes, int position, int nesting, out int start)
    {
        start = 0;
        if (segment is null)
        {
            return -1;
        }

        var pointer = WirePointer.Load(bytes, position);
        if (pointer.IsNull)
        {
            return -1;
        }

        var target = position + 8 + ((long)pointer.Offset << 3);
        var words = (int)(((uint)pointer.ListCount + 7) >> 3);
        if (pointer.IsByteList && words <= segment.Arena.RemainingWords)
        {
            start = Locate(segment, bytes, target, words, nesting);
            segment.Arena.Charge(words, isCovered: true);
            return pointer.ListCount;
        }

        (segment, start, var count) = ReadBytesSlowly(segment, bytes, pointer, target, nesting);
        bytes = segment.Bytes;
        return count;
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static (Segment Segment, int Start, int Count) ReadBytesSlowly(
        Segment segment,
        byte[] bytes,
        WirePointer pointer,
        long target,
        int nesting
    )
    {
        pointer = FollowFar(ref segment, ref bytes, pointer, ref target);
        if (!pointer.IsByteList)
        {
            DecodeException.Throw("text or data was expected, but the message contains something else");
        }

        return (segment, Visit(segment, bytes, target, (int)(((uint)pointer.ListCount + 7) >> 3), nesting), pointer.ListCount);
    }

    /// <summary>The kind of object that a pointer refers to.</summary>
    public static PointerKind KindOf(Segment? segment, byte[] bytes, int position)
    {
        if (segment is null)
        {
            return PointerKind.Null;
        }

        var pointer = WirePointer.Load(bytes, position);
        if (pointer.IsNull)
        {
            return PointerKind.Null;
        }

        var target = 0L;
        if (pointer.Kind == WirePointer.FarKind)
        {
            pointer = FollowFar(ref segment, ref bytes, pointer, ref target);
        }

        switch (pointer.Kind)
        {
            case WirePointer.StructKind:
                return PointerKind.Struct;
            case WirePointer.ListKind:
                return PointerKind.List;
            default:
                if (!pointer.IsCapability)
                {
                    DecodeException.Throw("a pointer is of an unknown kind");
                }

                return PointerKind.Capability;
        }
    }

    /// <summary>Follows far (inter-segment) pointers to an object.</summary>
    /// <param name="segment">The segment of the pointer. Receives the segment of the object.</param>
    /// <param name="bytes">The array of that segment. Receives the array of the object.</param>
    /// <param name="pointer">The pointer.</param>
    /// <param name="target">Receives the position of the object, which is not checked yet.</param>
    /// <returns>The pointer with the kind and size of the object.</returns>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static WirePointer FollowFar(ref Segment segment, ref byte[] bytes, WirePointer pointer, ref long target)
    {
        // Pass copies by reference, so that the JIT can keep the caller's own variables in registers.
        var (farSegment, farTarget) = (segment, target);
        pointer = Land(ref farSegment, pointer, ref farTarget, isCharged: true);
        (segment, bytes, target) = (farSegment, farSegment.Bytes, farTarget);
        return pointer;
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    public static WirePointer Land(ref Segment segment, WirePointer pointer, ref long target, bool isCharged)
    {
        if (pointer.Kind != WirePointer.FarKind)
        {
            return pointer;
        }

        var isDouble = pointer.IsDoubleFar;
        segment = segment.Arena.GetSegment(pointer.FarSegment);
        var bytes = segment.Bytes;
        var pad = Bound(segment, bytes, segment.Start + ((long)pointer.FarOffset << 3), isDouble ? 2 : 1);
        if (isCharged)
        {
            segment.Arena.Charge(isDouble ? 2 : 1);
        }

        var landing = WirePointer.Load(bytes, pad);
        if (!isDouble)
        {
            if (landing.Kind == WirePointer.FarKind)
            {
                DecodeException.Throw("a far pointer leads to another");
            }

            target = pad + 8 + ((long)landing.Offset << 3);
            return landing;
        }

        var tag = WirePointer.Load(bytes, pad + 8);
        if (landing.Kind != WirePointer.FarKind || landing.IsDoubleFar || tag.Kind == WirePointer.FarKind || tag.Offset != 0)
        {
            DecodeException.Throw("the landing pad of a double-far pointer is malformed");
        }

        segment = segment.Arena.GetSegment(landing.FarSegment);
        target = segment.Start + ((long)landing.FarOffset << 3);
        return tag;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static ListReader ReadComposites(Segment segment, byte[] bytes, int words, long target, int nesting, bool isCovered)
    {
        if (words >= Limits.SegmentWordsMax)
        {
            DecodeException.Throw("a list exceeds its segment");
        }

        var start = Locate(segment, bytes, target, words + 1, nesting);
        segment.Arena.Charge(words + 1, isCovered);
        var tag = WirePointer.Load(bytes, start);
        if (tag.Kind != WirePointer.StructKind)
        {
            DecodeException.Throw("the elements of a list are neither scalars, pointers nor structs");
        }

        var count = tag.TagCount;
        if ((long)count * tag.StructWords > words)
        {
            DecodeException.Throw("the elements of a list exceed its size");
        }

        if (tag.StructWords == 0)
        {
            return ReadEmptyStructs(segment, bytes, start + 8, count, nesting);
        }

        return new ListReader(
            segment,
            bytes,
            start + 8,
            count,
            tag.StructWords << 6,
            tag.DataWords << 6,
            (ushort)tag.PointerCount,
            (ushort)(nesting - 1),
            ElementSize.InlineComposite
        );
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static ListReader ReadEmptyStructs(Segment segment, byte[] bytes, int start, int count, int nesting)
    {
        segment.Arena.Charge(count);
        return new ListReader(segment, bytes, start, count, 0, 0, 0, (ushort)(nesting - 1), ElementSize.InlineComposite);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int Visit(Segment segment, byte[] bytes, long target, int words, int nesting)
    {
        var start = Locate(segment, bytes, target, words, nesting);
        segment.Arena.Charge(words);
        return start;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int Locate(Segment segment, byte[] bytes, long target, int words, int nesting)
    {
        if (nesting <= 0)
        {
            DecodeException.Throw("the message is nested too deeply");
        }

        return Bound(segment, bytes, target, words);
    }

    // The array's length is checked too, so that a reader which is wrongly used after its message was closed still stays in bounds.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int Bound(Segment segment, byte[] bytes, long target, int words)
    {
        var end = target + ((long)words << 3);
        if (target < segment.Start || end > segment.End || end > bytes.Length)
        {
            ThrowOutside(words);
        }

        return (int)target;
    }

    private static void ThrowOutside(int words) => throw Outside(words);

    private static DecodeException Outside(int words) =>
        new($"a pointer refers to {(words == 0 ? "an empty object" : "a place")} outside its segment");
}
