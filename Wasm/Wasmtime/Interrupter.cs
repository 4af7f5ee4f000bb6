using Wetware.Core.Threading;
using Wetware.Wasmtime.Interop;

namespace Wetware.Wasmtime;

/// <summary>
/// Interrupts a running guest through Wasmtime's epoch, a counter that guest code checks. No timer advances the engine's epoch. It advances
/// only to stop or preempt a guest, and every running guest of the engine then checks whether it is the target.
/// </summary>
internal sealed class Interrupter(nint engine)
{
    private int _calls;

    /// <summary>
    /// Records that the guest starts to run. The guest must check its store for a stop afterwards, so that either it sees the stop or the
    /// interrupter sees the running guest.
    /// </summary>
    public void Enter() => Interlocked.Increment(ref _calls);

    /// <summary>Advances the epoch once. A guest can miss this, but then notices its preemption when the next guest is preempted.</summary>
    public void Preempt() => EngineApi.IncrementEpoch(engine);

    public void Leave() => Volatile.Write(ref _calls, _calls - 1);

    /// <summary>
    /// Advances the epoch until the guest has returned, because a guest that is still handling an earlier epoch misses a single increment.
    /// </summary>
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
