using Wetware.Core;

namespace Wetware.Wasm.Compile;

/// <summary>
/// Bounds the IL of a module with <see cref="ModuleLimits.CompileBytesMax"/>, because nothing limits or stops the JIT within a function.
/// The module's own size is not enough of a limit, because two bytes of WebAssembly can become 30 KB of IL.
/// </summary>
internal sealed class JitBudget(long bytesMax)
{
    // The estimated bytes of JIT memory per byte of IL in a large function. The worst measured case, a function that consists only of
    // calls, took 470.
    private const int JitBytesPerIlByte = 512;

    // The memory per byte of IL for the emitter's buffers, the metadata and the machine code.
    private const int ModuleBytesPerIlByte = 16;

    // Each local or parameter is charged as this many bytes of IL.
    private const int IlBytesPerLocal = 4;

    // The size in IL bytes of the largest function that the JIT compiles at its first call. Larger ones are compiled with the module, so
    // that no running guest spends much time or memory in the JIT.
    private const int LazyIlBytesMax = 8 << 10;

    /// <summary>Bytes of IL of the finished functions.</summary>
    public long IlBytes { get; private set; }

    /// <exception cref="ModuleException">The function that is being emitted, or the module with it, is too large.</exception>
    public void Check(int ilBytes, int offset)
    {
        if (((long)ilBytes * JitBytesPerIlByte) + (IlBytes * ModuleBytesPerIlByte) > bytesMax)
        {
            throw new ModuleException(
                ModuleFault.LimitExceeded,
                offset,
                $"its compilation may need more than {bytesMax >> 20} MiB of memory"
            );
        }
    }

    /// <summary>Counts a finished function. Returns whether its compilation can be left to its first call.</summary>
    public bool Add(int ilBytes, int locals)
    {
        Invariant.Check(ilBytes > 0 && locals >= 0);
        var size = ilBytes + (locals * IlBytesPerLocal);
        IlBytes += size;
        return size <= LazyIlBytesMax;
    }
}
