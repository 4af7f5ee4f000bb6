using Wetware.Wasm.Binary;

namespace Wetware.Wasmtime;

/// <summary>
/// Adds an empty loop at each of the <see cref="StopPoints"/> of a valid module. Wasmtime checks at every loop whether the guest must stop,
/// so this adds a check there.
/// </summary>
internal static class StopChecks
{
    private const byte CodeSection = 10;

    public static ModuleEditor Add(ReadOnlyMemory<byte> module)
    {
        var editor = new ModuleEditor(module);
        var reader = new ByteReader(module.Span, 0);
        ModuleDecoder.Preamble(ref reader);
        while (!reader.AtEnd)
        {
            if (reader.U8() != CodeSection)
            {
                reader.Take(reader.U32());
                continue;
            }

            var section = editor.Open(ref reader, out var size);
            for (var count = section.U32(); count > 0; count--)
            {
                Function(editor, ref section);
            }

            editor.Close(size, reader.Offset);
        }

        editor.Copy(module.Length);
        return editor;
    }

    private static void Function(ModuleEditor editor, ref ByteReader section)
    {
        var body = editor.Open(ref section, out var size);
        Immediates.Locals(ref body);
        foreach (var point in new StopPoints(editor.Original[body.Offset..section.Offset], body.Offset).Find())
        {
            editor.Copy(point);
            editor.Add(Op.Loop, 0x40, Op.End);
        }

        editor.Close(size, section.Offset);
    }
}
