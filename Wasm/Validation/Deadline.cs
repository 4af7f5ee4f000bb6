using System.Diagnostics;
using Wetware.Wasm.Platform;

namespace Wetware.Wasm.Validation;

/// <summary>Rejects a module whose compilation uses the processor for longer than <see cref="ModuleLimits.CompileTimeMax"/>.</summary>
internal readonly struct Deadline(TimeSpan allowed, CancellationToken cancellationToken = default)
{
    private readonly long _began = Stopwatch.GetTimestamp();
    private readonly TimeSpan _used = HostThread.ProcessorTime;

    /// <param name="offset">How far the compiler has come.</param>
    public void Check(int offset)
    {
        cancellationToken.ThrowIfCancellationRequested();

        // The wall clock is cheaper to read, and never behind.
        if (Stopwatch.GetElapsedTime(_began) > allowed && HostThread.ProcessorTime - _used > allowed)
        {
            throw new ModuleException(ModuleFault.LimitExceeded, offset, $"longer than {nameof(ModuleLimits.CompileTimeMax)} allows");
        }
    }
}
