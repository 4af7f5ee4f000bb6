using System.Runtime.InteropServices;

namespace Wetware.Testing.Deterministic.Runs;

/// <summary>
/// Pins the calling thread, and those that it starts, to its current processor. Simulated threads run one at a time anyway, and waking one
/// on another processor costs more than most simulation steps. If the operating system refuses the pinning, runs are only slower.
/// </summary>
internal sealed partial class OneProcessor : IDisposable
{
    /// <summary>
    /// SCHED_BATCH: under this policy, a woken thread does not preempt the thread that woke it, which is about to wait anyway.
    /// </summary>
    private const int Batch = 3;
    private const int MaskBytes = 1_024;

    private readonly byte[] _allowed = new byte[MaskBytes];

    public OneProcessor()
    {
        _ = SetPolicy(0, Batch, [0]);
        if (GetAffinity(0, MaskBytes, _allowed) == 0 && GetProcessor() is >= 0 and var current)
        {
            var one = new byte[MaskBytes];
            one[current / 8] = (byte)(1 << (current % 8));
            _ = SetAffinity(0, MaskBytes, one);
        }
    }

    public void Dispose() => _ = SetAffinity(0, MaskBytes, _allowed);

    [LibraryImport("libc", EntryPoint = "sched_getcpu")]
    private static partial int GetProcessor();

    [LibraryImport("libc", EntryPoint = "sched_getaffinity")]
    private static partial int GetAffinity(int thread, nint length, Span<byte> mask);

    [LibraryImport("libc", EntryPoint = "sched_setaffinity")]
    private static partial int SetAffinity(int thread, nint length, ReadOnlySpan<byte> mask);

    [LibraryImport("libc", EntryPoint = "sched_setscheduler")]
    private static partial int SetPolicy(int thread, int policy, ReadOnlySpan<int> priority);
}
