using Wetware.Wasm.Binary;

namespace Wetware.Wasm.Compile;

/// <summary>Properties of a module that the compiler needs before it compiles functions.</summary>
internal sealed class ModuleFacts
{
    public ModuleFacts(ModuleDefinition module)
    {
        MemoryBytesMin = module.Memories.Count > 0 ? (ulong)module.Memories[0].Minimum * Memory.PageBytes : 0;
        var memory = module.Memories.Count > 0 ? module.Memories[0] : default;
        MemoryMayGrow = memory.Maximum != memory.Minimum;
    }

    /// <summary>The declared minimum size of the first memory in bytes. Accesses to constant addresses below it need no check.</summary>
    public ulong MemoryBytesMin { get; }

    /// <summary>Whether the memory may be larger after a call.</summary>
    public bool MemoryMayGrow { get; }
}
