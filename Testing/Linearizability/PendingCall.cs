namespace Wetware.Linearizability;

/// <summary>A recorded call. Report its outcome once, or never if the outcome is unknown.</summary>
public sealed class PendingCall<TInput, TOutput>
{
    private readonly Recorder<TInput, TOutput> _recorder;
    private readonly Operation<TInput, TOutput> _invocation;
    private readonly DateTime _began = DateTime.UtcNow;
    private Ending? _ending;

    internal PendingCall(Recorder<TInput, TOutput> recorder, int client, TInput input, long invoked) =>
        (_recorder, _invocation) = (recorder, new(client, input, default, invoked, invoked, CallOutcome.Unknown));

    /// <summary>The call took effect and returned this.</summary>
    /// <exception cref="InvalidOperationException">It has an outcome already.</exception>
    public void Complete(TOutput output) => End(CallOutcome.Known, output);

    /// <summary>The call certainly took no effect, and never will. A timeout does not prove that.</summary>
    /// <exception cref="InvalidOperationException">It has an outcome already.</exception>
    public void Fail() => End(CallOutcome.Failed, default);

    internal Operation<TInput, TOutput> At(long now) =>
        Volatile.Read(ref _ending) is { } ending && ending.Time <= now
            ? _invocation with
            {
                Output = Unchanged(ending),
                Returned = ending.Time,
                Outcome = ending.Outcome,
            }
            : _invocation;

    /// <summary>Stores the real times of the call's events at their ticks, as far as the array reaches.</summary>
    internal void CopyTimesTo(DateTime[] times)
    {
        if (_invocation.Invoked < times.Length)
        {
            times[_invocation.Invoked] = _began;
        }

        if (Volatile.Read(ref _ending) is { } ending && ending.Time < times.Length)
        {
            times[ending.Time] = ending.RealTime;
        }
    }

    private TOutput? Unchanged(Ending ending) =>
        ending.Hash is { } recorded && _recorder.HashOf(ending.Output) is { } current && current != recorded
            ? throw new InvalidOperationException(
                $"the output of '{ValueText.Of(_invocation.Input)}' has changed since the call returned; record a copy"
            )
            : ending.Output;

    private void End(CallOutcome outcome, TOutput? output)
    {
        if (
            Interlocked.CompareExchange(
                ref _ending,
                new(_recorder.Tick(), DateTime.UtcNow, outcome, output, _recorder.HashOf(output)),
                null
            )
            is not null
        )
        {
            throw new InvalidOperationException($"the call '{ValueText.Of(_invocation.Input)}' has an outcome already");
        }
    }

    private sealed record Ending(long Time, DateTime RealTime, CallOutcome Outcome, TOutput? Output, int? Hash);
}
