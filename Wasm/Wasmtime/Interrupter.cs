using Wetware.Core.Threading;
using Wetware.Wasmtime.Interop;

namespace Wetware.Wasmtime;

/// <summary>
/// Makes a running guest notice that it must stop. No timer ticks the epoch of an engine. It advances only for a stop, and then every
/// running guest of the engine asks whether it is meant.
/// </summary>
internal sealed class Interrupter(nint engine)
{
    private int _calls;

    /// <summary>The guest must look at its store after this, so that either it or the interrupter sees the other.</summary>
    public void Enter() => Interlocked.Increment(ref _calls);

    /// <summary>A guest can miss this, but then sees the preemption of the next one.</summary>
    public void Preempt() => EngineApi.IncrementEpoch(engine);

    public void Leave() => Volatile.Write(ref _calls, _calls - 1);

    /// <summary>Repeats, because a guest that is just answering an earlier epoch misses this one.</summary>
    public async Task StopAsync()
    {
        var retry = new Retry(TimeSpan.FromMilliseconds(1)) { DelayMax = TimeSpan.FromSeconds(1), HasJitter = false };
        while (Volatile.Read(ref _calls) > 0)
        {
            EngineApi.IncrementEpoch(engine);
            await retry.DelayAsync(CancellationToken.None).ConfigureAwait(false);
        }
    }
}
