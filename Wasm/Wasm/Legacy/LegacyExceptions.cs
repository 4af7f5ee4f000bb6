using Wetware.Wasm.Binary;
using Wetware.Wasm.Validation;

namespace Wetware.Wasm.Legacy;

/// <summary>
/// Translates try, catch, catch_all, delegate and rethrow to the standard form of exception handling, try_table. The input may be hostile.
/// The engine validates the result like any other module.
/// </summary>
internal static class LegacyExceptions
{
    private const byte TypeSection = 1;
    private const byte CodeSection = 10;
    private const byte ModuleInComponent = 1;
    private const byte ComponentInComponent = 4;

    /// <summary>Translates a module, or the modules in a component.</summary>
    /// <exception cref="ModuleException">It is malformed, or exceeds a limit.</exception>
    public static ModuleEditor Translate(ReadOnlyMemory<byte> bytes, Deadline? deadline = null)
    {
        var editor = new ModuleEditor(bytes, ModuleLimits.LegacyGrowthBytesMax);
        Unit(editor, new ByteReader(bytes.Span, 0), deadline, 0);
        editor.Copy(bytes.Length);
        return editor;
    }

    /// <summary>Whether a module has a legacy try. It reads all code.</summary>
    public static bool AreIn(ReadOnlySpan<byte> module)
    {
        var reader = new ByteReader(module, 0);
        ModuleDecoder.Preamble(ref reader);
        while (!reader.AtEnd)
        {
            var id = reader.U8();
            var section = reader.Sub(reader.U32());
            for (var count = id == CodeSection ? section.U32() : 0; count > 0; count--)
            {
                if (HasTry(section.Sub(section.U32())))
                {
                    return true;
                }
            }
        }

        return false;
    }

    private static bool HasTry(ByteReader body)
    {
        Immediates.Locals(ref body);
        while (!body.AtEnd && body.Peek() != Op.Try)
        {
            Immediates.Skip(ref body, body.U8());
        }

        return !body.AtEnd;
    }

    private static void Unit(ModuleEditor editor, ByteReader reader, Deadline? deadline, int depth)
    {
        if (depth > ModuleLimits.LegacyComponentDepthMax)
        {
            throw reader.Limit(nameof(ModuleLimits.LegacyComponentDepthMax), ModuleLimits.LegacyComponentDepthMax);
        }

        if (reader.Take(sizeof(long)) is not [.., 1, 0])
        {
            Module(editor, reader, deadline);
            return;
        }

        while (!reader.AtEnd)
        {
            if (reader.U8() is not (ModuleInComponent or ComponentInComponent))
            {
                reader.Take(reader.U32());
                continue;
            }

            Unit(editor, editor.Open(ref reader, out var size), deadline, depth + 1);
            editor.Close(size, reader.Offset);
        }
    }

    private static void Module(ModuleEditor editor, ByteReader reader, Deadline? deadline)
    {
        var declared = new Declarations(editor);
        (int Size, int Count, int End, uint Entries)? types = null;
        var hasCode = false;
        while (!reader.AtEnd)
        {
            var id = reader.U8();
            if (id == TypeSection && types is null)
            {
                var section = editor.Open(ref reader, out var size);
                declared.Read(id, section);
                var (at, entries) = (section.Offset, section.U32());
                editor.Cut(at, section.Offset);
                var count = editor.Blank();
                editor.Copy(reader.Offset);
                types = (size, count, editor.Position, entries);
            }
            else if (id == CodeSection && types is not null && !hasCode)
            {
                Code(editor, editor.Open(ref reader, out var size), declared, deadline);
                editor.Close(size, reader.Offset);
                hasCode = true;
            }
            else
            {
                declared.Read(id, reader.Sub(reader.U32()));
            }
        }

        if (types is var (sizeBlank, countBlank, end, known))
        {
            editor.Insert(end, declared.AddedBytes);
            editor.Fill(countBlank, known + declared.AddedCount);
            editor.Fill(sizeBlank, end + declared.AddedBytes.Count - sizeBlank);
        }
    }

    private static void Code(ModuleEditor editor, ByteReader section, Declarations declared, Deadline? deadline)
    {
        for (var (index, count) = (0, section.U32()); index < count; index++)
        {
            deadline?.Check(section.Offset);
            var ahead = section;
            if (!HasTry(ahead.Sub(ahead.U32())))
            {
                section = ahead;
                continue;
            }

            var body = editor.Open(ref section, out var size);
            var code = body;
            Immediates.Locals(ref code);
            new FunctionTranslator(editor, declared, ScopeReader.Read(code)).Write(body, declared.ParametersOf(index, body.Offset));
            editor.Close(size, section.Offset);
        }
    }
}
