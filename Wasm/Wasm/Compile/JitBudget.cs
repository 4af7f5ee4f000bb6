using Wetware.Core;

namespace Wetware.Wasm.Compile;

/// <summary>
/// Bounds the IL of a module by <see cref="ModuleLimits.CompileBytesMax"/>, because nothing limits or stops the JIT within a function. Two
/// bytes of WebAssembly can become 30 KB of IL, so the size of a module is no bound.
/// </summary>
internal sealed class JitBudget(long bytesMax)
{
    // The JIT's memory for a byte of IL in a large function. The worst measured kind of code, only calls, took 470.
    private const int JitBytesPerIlByte = 512;

    // The emitter's buffers, the metadata and the machine code.
    private const int ModuleBytesPerIlByte = 16;

    // A local or parameter costs as much as so many bytes of IL.
    private const int IlBytesPerLocal = 4;

    // A larger function is compiled with its module. So each of many guests spends little time and memory in the JIT.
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
