namespace Wetware.Wasm.Binary;

/// <summary>Splits a module into sections and reads each (WebAssembly 2.0, section 5.5). The code of functions is not decoded.</summary>
internal static class ModuleDecoder
{
    private const uint Magic = 0x6d736100;
    private const uint Version = 1;

    // For each section id, the position at which the section must appear. The data count section (id 12) precedes the code, and the tag
    // section (id 13) precedes the globals.
    private static readonly int[] Rank = [0, 1, 2, 3, 4, 5, 7, 8, 9, 10, 12, 13, 11, 6];

    public static ModuleDefinition Decode(ReadOnlyMemory<byte> bytes, ModuleLimits limits)
    {
        var reader = new ByteReader(bytes.Span, 0) { Version3 = limits.Version3 };
        if (bytes.Length > limits.ModuleBytesMax)
        {
            throw reader.Limit(nameof(ModuleLimits.ModuleBytesMax), limits.ModuleBytesMax);
        }

        Preamble(ref reader);
        var module = new ModuleDefinition();
        var last = 0;
        uint declared = 0;
        while (!reader.AtEnd)
        {
            var at = reader.Offset;
            var id = reader.U8();
            if (id >= Rank.Length - (limits.Version3 ? 0 : 1))
            {
                throw new ModuleException(ModuleFault.Malformed, at, "malformed section id");
            }

            var size = reader.U32();
            var section = reader.Sub(size);
            if (id != 0 && Rank[id] <= last)
            {
                throw new ModuleException(ModuleFault.Malformed, at, "unexpected content after last section: out of order or repeated");
            }

            last = id == 0 ? last : Rank[id];
            Section(module, id, ref section, bytes, limits, ref declared);
            if (id != 0 && !section.AtEnd)
            {
                throw section.Malformed("section size mismatch");
            }
        }

        Agree(module, declared, reader);
        return module;
    }

    public static void Preamble(ref ByteReader reader)
    {
        if (reader.FixedU32() != Magic)
        {
            throw new ModuleException(ModuleFault.Malformed, 0, "magic header not detected");
        }

        if (reader.FixedU32() != Version)
        {
            throw new ModuleException(ModuleFault.Malformed, sizeof(uint), "unknown binary version; a component needs the engine wasmtime");
        }
    }

    private static void Section(
        ModuleDefinition module,
        int id,
        ref ByteReader section,
        ReadOnlyMemory<byte> bytes,
        ModuleLimits limits,
        ref uint declared
    )
    {
        switch (id)
        {
            case 0:
                CustomSection.Read(module, section.Name(), section);
                break;
            case 1:
                DeclarationSections.Types(module, ref section, limits);
                break;
            case 2:
                DeclarationSections.Imports(module, ref section, limits);
                break;
            case 3:
                declared = DeclarationSections.Functions(module, ref section, limits);
                break;
            case 4:
                DeclarationSections.Tables(module, ref section, limits);
                break;
            case 5:
                DeclarationSections.Memories(module, ref section);
                break;
            case 6:
                DeclarationSections.Globals(module, ref section, limits);
                break;
            case 7:
                DeclarationSections.Exports(module, ref section, limits);
                break;
            case 8:
                module.Start = section.U32();
                break;
            case 9:
                SegmentSections.Elements(module, ref section, limits);
                break;
            case 10:
                SegmentSections.Code(module, ref section, bytes, limits, declared);
                break;
            case 11:
                SegmentSections.Data(module, ref section, bytes, limits);
                break;
            case 13:
                DeclarationSections.Tags(module, ref section, limits);
                break;
            default:
                module.DataCount = section.U32();
                break;
        }
    }

    private static void Agree(ModuleDefinition module, uint declared, ByteReader end)
    {
        if (declared != module.Bodies.Count)
        {
            throw end.Malformed("function and code section have inconsistent lengths");
        }

        if (module.DataCount is { } count && count != module.Data.Count)
        {
            throw end.Malformed("data count and data section have inconsistent lengths");
        }
    }
}
