namespace Wetware.Linearizability.Exploring;

/// <summary>A call with numbers that stay when its program is shrunk, so that a schedule still fits.</summary>
/// <param name="Input">The call.</param>
/// <param name="Id">Its activity in the scheduler.</param>
/// <param name="Thread">The id of its client's thread.</param>
internal readonly record struct PlannedCall<TInput>(TInput Input, int Id, int Thread)
{
    public override string ToString() => ValueText.Of(Input);
}
