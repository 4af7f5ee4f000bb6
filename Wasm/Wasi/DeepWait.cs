namespace Wetware.Wasm.Wasi;

/// <summary>
/// Charges the stack of a managed guest while it may wait. Every garbage collection visits all its frames, and stops the process meanwhile.
/// </summary>
internal readonly struct DeepWait : IDisposable
{
    // Ordinary programs wait with less, so others cannot use up what they need.
    private const long FreeBytes = 16 << 10;

    // For all guests together: about 130,000 small frames.
    private const long TotalBytes = 4 << 20;

    private static long s_total;

    private readonly long _bytes;

    public DeepWait(IInstance guest)
        : this(guest is Instance ? guest.Store.StackUsed() : 0) { }

    /// <exception cref="TrapException">The others already have the whole budget.</exception>
    public DeepWait(long stackBytes)
    {
        _bytes = Math.Max(stackBytes - FreeBytes, 0);
        if (_bytes > 0 && Interlocked.Add(ref s_total, _bytes) - _bytes > TotalBytes)
        {
            Dispose();
            throw new TrapException(TrapKind.CallStackExhausted, -1, "the managed engine", 0, what: "too many deep call stacks wait");
        }
    }

    public void Dispose() => Core.Invariant.Check(_bytes == 0 || Interlocked.Add(ref s_total, -_bytes) >= 0);
}
