namespace Wetware.Linearizability.Fuzzing;

/// <summary>Time that a schedule has let pass.</summary>
/// <param name="At">Its place among the invocations and returns of the history.</param>
/// <param name="Time">How much.</param>
internal readonly record struct Wait(long At, TimeSpan Time)
{
    public override string ToString() => $"wait {ValueText.Of(Time.TotalSeconds)} s";
}
