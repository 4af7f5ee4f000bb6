using Wetware.Core;

namespace Wetware.Wasm.Binary;

/// <summary>
/// Reads the function names in the "name" section, for stack traces. Errors in that section do not make a module malformed: the names
/// before the error are kept.
/// </summary>
internal static class CustomSection
{
    private const int FunctionNames = 1;

    // The maximum length of a function name in characters. Longer names are truncated, so that error messages stay small.
    private const int NameCharsMax = 200;

    public static void Read(ModuleDefinition module, string name, ByteReader section)
    {
        if (name != "name")
        {
            return;
        }

        try
        {
            while (!section.AtEnd)
            {
                var id = section.U8();
                var part = section.Sub(section.U32());
                if (id == FunctionNames)
                {
                    Functions(module, ref part);
                }
            }
        }
        catch (ModuleException broken)
        {
            // The specification requires that a malformed custom section is ignored.
            Invariant.Check(broken.Fault != ModuleFault.Invalid);
        }
    }

    private static void Functions(ModuleDefinition module, ref ByteReader part)
    {
        var count = part.Count(int.MaxValue, "names");
        for (var i = 0; i < count; i++)
        {
            var index = part.U32();
            var name = part.Name();
            module.FunctionNames[index] = name.Length > NameCharsMax ? name[..NameCharsMax] : name;
        }
    }
}
