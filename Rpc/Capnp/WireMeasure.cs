namespace Wetware.Capnp;

/// <summary>
/// Measures the size that a copy of an object would have. Measuring reads the object, so the traversal and nesting limits of its message
/// apply.
/// </summary>
internal static class WireMeasure
{
    /// <summary>The total size in words of all objects behind a pointer.</summary>
    public static long Words(PointerReader pointer) =>
        pointer.Kind switch
        {
            PointerKind.Struct => Words(pointer.GetStruct()),
            PointerKind.List => Words(pointer.GetList()),
            _ => 0,
        };

    /// <summary>The total size in words of a struct and all objects behind it.</summary>
    public static long Words(StructReader source)
    {
        var words = (long)source.StructSize.TotalWords;
        for (var i = 0; i < source.PointerCount; i++)
        {
            words += Words(source.GetPointer(i));
        }

        return words;
    }

    private static long Words(ListReader source)
    {
        if (source.ElementSize == ElementSize.InlineComposite)
        {
            var structs = 1 + ((long)source.Count * source.StructSize.TotalWords);
            for (var i = 0; i < source.Count && source.StructSize.PointerCount > 0; i++)
            {
                structs += Words(source.GetStruct(i)) - source.StructSize.TotalWords;
            }

            return structs;
        }

        var words = (long)Wire.WordsOfBits((long)source.Count * source.StepBits);
        for (var i = 0; i < source.Count && source.ElementSize == ElementSize.Pointer; i++)
        {
            words += Words(source.GetPointer(i));
        }

        return words;
    }
}
