namespace Wetware.Linearizability.Fuzzing;

/// <summary>The variants of <see cref="RunAlone{TInput, TOutput}"/> that differ from variant 0 in only one thing.</summary>
internal static class Variants
{
    public const int Reseeded = -1;

    /// <summary>Each field of the date and the time of day differs.</summary>
    public const int OtherDate = -2;

    public const int StoppedClock = -3;
}
