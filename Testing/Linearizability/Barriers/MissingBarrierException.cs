namespace Wetware.Linearizability.Barriers;

/// <summary>Fails a run of a test that rejects missing barriers.</summary>
internal sealed class MissingBarrierException(Gap gap)
    : Exception($"{gap}\nmake the field volatile, or use Volatile, Interlocked or one lock on both sides");
