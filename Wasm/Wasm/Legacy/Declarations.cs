using Wetware.Wasm.Binary;

namespace Wetware.Wasm.Legacy;

/// <summary>
/// Records the parameters of a module's types, functions and tags, and creates the block types that the translation of legacy exceptions
/// adds.
/// </summary>
internal sealed class Declarations(ModuleEditor editor)
{
    private const byte FunctionMark = 0x60;
    private const byte StructMark = 0x5f;
    private const byte GroupMark = 0x4e;

    // The parameters of each type. Struct and array types get an empty entry; the engine later rejects a module that uses one as a function
    // type.
    private readonly List<Parameters> _types = [];
    private readonly List<uint> _functions = [];
    private readonly List<uint> _tags = [];
    private readonly Dictionary<(Parameters Taken, Parameters Caught, bool HasReference), int> _added = [];

    public List<byte> AddedBytes { get; } = [];

    public int AddedCount => _added.Count;

    public void Read(byte id, ByteReader section)
    {
        for (var count = id is 1 or 2 or 3 or 13 ? section.U32() : 0; count > 0; count--)
        {
            switch (id)
            {
                case 1:
                    Group(ref section);
                    break;
                case 2:
                    Import(ref section);
                    break;
                case 3:
                    _functions.Add(section.U32());
                    break;
                default:
                    Tag(ref section);
                    break;
            }
        }
    }

    /// <summary>The number of parameters of a function that the module defines.</summary>
    public uint ParametersOf(int body, int offset) => Find(_types, Find(_functions, body, offset, "function"), offset, "type").Count;

    /// <summary>
    /// Returns the index of a block type that has the parameters of another block, and whose results are the values that a catch clause
    /// passes.
    /// </summary>
    /// <param name="block">The type index of the other block; negative if it has no type index, and so no parameters.</param>
    /// <param name="tag">The tag of the clause; null for none.</param>
    /// <param name="hasReference">Whether the clause passes the exception too.</param>
    /// <param name="offset">The offset of the other block in the module, for error messages.</param>
    public int Catching(long block, uint? tag, bool hasReference, int offset)
    {
        var taken = block < 0 ? default : Find(_types, block, offset, "type");
        var caught = tag is null ? default : Find(_types, Find(_tags, tag.Value, offset, "tag"), offset, "type");
        if (_added.TryGetValue((taken, caught, hasReference), out var index))
        {
            return index;
        }

        if ((long)AddedBytes.Count + taken.Length + caught.Length > ModuleLimits.LegacyTypeBytesMax)
        {
            throw new ByteReader([], offset).Limit(nameof(ModuleLimits.LegacyTypeBytesMax), ModuleLimits.LegacyTypeBytesMax);
        }

        AddedBytes.Add(FunctionMark);
        ModuleEditor.Encode(AddedBytes, taken.Count);
        AddedBytes.AddRange(editor.Original.Slice(taken.Start, taken.Length));
        ModuleEditor.Encode(AddedBytes, caught.Count + (hasReference ? 1L : 0));
        AddedBytes.AddRange(editor.Original.Slice(caught.Start, caught.Length));
        AddedBytes.AddRange(hasReference ? [(byte)ValType.ExnRef] : ReadOnlySpan<byte>.Empty);
        return _added[(taken, caught, hasReference)] = _types.Count + _added.Count;
    }

    private static T Find<T>(List<T> items, long index, int offset, string what) =>
        index < items.Count ? items[(int)index] : throw new ModuleException(ModuleFault.Invalid, offset, $"unknown {what} {index}");

    private static Parameters Values(ref ByteReader section)
    {
        var (count, start) = (section.U32(), section.Offset);
        for (var i = 0; i < count; i++)
        {
            Immediates.Type(ref section);
        }

        return new Parameters(count, start, section.Offset - start);
    }

    private static void SkipRange(ref ByteReader section) => Immediates.Numbers(ref section, 1 + (section.U8() & 1));

    // The numeric codes in the following methods are those of the core specification, sections 5.3 and 5.5.
    private void Group(ref ByteReader section)
    {
        for (var count = section.Peek() == GroupMark && section.U8() == GroupMark ? section.U32() : 1; count > 0; count--)
        {
            var mark = section.U8();
            if (mark is 0x4f or 0x50)
            {
                Immediates.Numbers(ref section, section.U32());
                mark = section.U8();
            }

            if (mark == FunctionMark)
            {
                _types.Add(Values(ref section));
                Values(ref section);
                continue;
            }

            _types.Add(default);
            for (var fields = mark == StructMark ? section.U32() : 1; fields > 0; fields--)
            {
                Immediates.Type(ref section);
                section.U8();
            }
        }
    }

    private void Import(ref ByteReader section)
    {
        section.Take(section.U32());
        section.Take(section.U32());
        switch ((ExternKind)section.U8())
        {
            case ExternKind.Table:
                Immediates.Type(ref section);
                SkipRange(ref section);
                break;
            case ExternKind.Memory:
                SkipRange(ref section);
                break;
            case ExternKind.Global:
                Immediates.Type(ref section);
                section.U8();
                break;
            case ExternKind.Tag:
                Tag(ref section);
                break;
            default:
                section.U32();
                break;
        }
    }

    private void Tag(ref ByteReader section)
    {
        section.U8();
        _tags.Add(section.U32());
    }

    /// <summary>A list of parameter types, by its position in the original module.</summary>
    private readonly record struct Parameters(uint Count, int Start, int Length);
}
