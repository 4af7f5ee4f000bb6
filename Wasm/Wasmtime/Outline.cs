using Wetware.Wasm;
using Wetware.Wasm.Binary;
using Wetware.Wasm.Platform;

namespace Wetware.Wasmtime;

/// <summary>
/// How many memories and tables a module defines, and whether it needs a heap for garbage-collected objects. Wasmtime limits each memory
/// and table separately, so a store's limit is divided among them.
/// </summary>
internal readonly record struct Outline(int Memories, int Tables, bool HasHeap)
{
    private const byte ArrayType = 0x5e;
    private const byte StructType = 0x5f;

    /// <summary>Whether the bytes start like a component, and not like a module.</summary>
    public static bool IsComponent(ReadOnlySpan<byte> bytes) => bytes is [0, (byte)'a', (byte)'s', (byte)'m', _, _, 1, 0, ..];

    /// <summary>Reads the head of each section, and checks the limits that bound the work of the compiler.</summary>
    public static Outline Of(ReadOnlySpan<byte> bytes, ModuleLimits limits)
    {
        var reader = new ByteReader(bytes, 0);
        if (bytes.Length > limits.ModuleBytesMax)
        {
            throw reader.Limit(nameof(limits.ModuleBytesMax), limits.ModuleBytesMax);
        }

        ModuleDecoder.Preamble(ref reader);
        var outline = default(Outline);
        while (!reader.AtEnd)
        {
            var id = reader.U8();
            var section = reader.Sub(reader.U32());
            var count = id switch
            {
                1 => Count(ref section, nameof(limits.TypesMax), limits.TypesMax),
                2 => Count(ref section, nameof(limits.ImportsMax), limits.ImportsMax),
                3 or 10 => Count(ref section, nameof(limits.FunctionsMax), limits.FunctionsMax),
                4 => Count(ref section, nameof(limits.TablesMax), limits.TablesMax),
                5 => Count(ref section, nameof(ModuleLimits.MemoriesMax), ModuleLimits.MemoriesMax),
                6 or 13 => Count(ref section, nameof(limits.GlobalsMax), limits.GlobalsMax),
                7 => Count(ref section, nameof(limits.ExportsMax), limits.ExportsMax),
                9 or 11 => Count(ref section, nameof(limits.SegmentsMax), limits.SegmentsMax),
                _ => 0,
            };

            // Exceptions, arrays and structs need a GC heap. This only searches the type section for the bytes that start an array or
            // struct type, 94 and 95. So a count with one of these values, as in a function type with 94 parameters, is a false positive.
            var allocates = id == 1 && section.Take((uint)section.Remaining).ContainsAny(ArrayType, StructType);
            outline = new Outline(
                id == 5 ? count : outline.Memories,
                id == 4 ? count : outline.Tables,
                outline.HasHeap || allocates || (id == 13 && count > 0)
            );
            for (var body = 0; id == 10 && body < count; body++)
            {
                section.Sub((uint)Count(ref section, nameof(limits.BodyBytesMax), limits.BodyBytesMax));
            }
        }

        return outline;
    }

    /// <summary>The number of memory mappings (mmap regions) that an instance needs.</summary>
    public int Mappings(bool usesImages) =>
        (Math.Max(Memories, 1) * (MappingBudget.PerMemory + (usesImages ? MappingBudget.PerImage : 0)))
        + (HasHeap ? MappingBudget.PerMemory : 0);

    private static int Count(ref ByteReader section, string name, int most) =>
        section.U32() is var count && count <= most ? (int)count : throw section.Limit(name, most);
}
