using System.Diagnostics;
using Wetware.Wasm.Platform;

namespace Wetware.Wasm.Validation;

/// <summary>Rejects a module whose compilation uses the processor for longer than <see cref="ModuleLimits.CompileTimeMax"/>.</summary>
internal sealed class Deadline(TimeSpan allowed, CancellationToken cancellationToken = default)
{
    // Bytes of code between two checks of the deadline. The slowest kind of code takes about 10 microseconds per byte.
    private const int StepBytes = 1 << 10;

    private readonly long _began = Stopwatch.GetTimestamp();
    private readonly TimeSpan _used = HostThread.ProcessorTime;
    private int _checked;

    /// <summary>Like <see cref="Check"/>, but cheap enough for each instruction.</summary>
    public void Advance(int offset)
    {
        if (offset - _checked >= StepBytes)
        {
            Check(offset);
        }
    }

    /// <summary>Throws if the compilation was cancelled or has exceeded its time limit.</summary>
    /// <param name="offset">The current offset in the module, for the error message.</param>
    public void Check(int offset)
    {
        _checked = offset;
        cancellationToken.ThrowIfCancellationRequested();

        // Check the wall clock first: it is cheaper to read, and the thread's processor time cannot exceed it.
        if (Stopwatch.GetElapsedTime(_began) > allowed && HostThread.ProcessorTime - _used > allowed)
        {
            throw new ModuleException(ModuleFault.LimitExceeded, offset, "the module exceeds the limit on compile time");
        }
    }
}
