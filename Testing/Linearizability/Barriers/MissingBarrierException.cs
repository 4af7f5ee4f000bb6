namespace Wetware.Linearizability.Barriers;

/// <summary>Fails a run of a test that rejects missing barriers.</summary>
internal sealed class MissingBarrierException(Gap gap) : Exception($"{gap}\n{Mend}\n{gap.Acceptance}")
{
    public const string Mend =
        "if this is a flag or an index, make the field volatile, or use Volatile or Interlocked; "
        + "if a flag or an index guards it, access it after the volatile read that takes it and before the volatile write that hands it over; "
        + "or use one lock on both sides";
}
