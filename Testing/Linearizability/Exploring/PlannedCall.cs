namespace Wetware.Linearizability.Exploring;

/// <summary>A call with ids that do not change when its program is shrunk, so that a recorded schedule still applies.</summary>
/// <param name="Input">The call.</param>
/// <param name="Id">The id by which the scheduler and the recorded thread switches refer to the call.</param>
/// <param name="Thread">The id of its client's thread.</param>
internal readonly record struct PlannedCall<TInput>(TInput Input, int Id, int Thread)
{
    public override string ToString() => ValueText.Of(Input);
}
