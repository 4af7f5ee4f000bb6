namespace Wetware.Linearizability.Exploring;

/// <summary>Tells whether a race causes the exception of a task that nobody awaits.</summary>
/// <remarks>
/// A test's fake service throws on purpose, and so it also does if the calls run one at a time and background work ends after each. A task
/// that uses a connection which <c>Close</c> has disposed never throws in such a serial run. The fake may throw only at times, so one serial
/// run with the exception excuses it for the whole test, and the verdict waits until the search has ended.
/// </remarks>
internal sealed class LostExceptions<TInput>(AcceptedGaps accepted)
{
    /// <summary>The serial runs for each place and type of exception.</summary>
    private const int TrialsMax = 100;

    private readonly Dictionary<Gap, (Replay<TInput> First, int Trials)> _suspects = [];
    private readonly HashSet<Gap> _intended = [];

    /// <summary>The exception that now fails a run; null during the search.</summary>
    public Gap? Rejected { get; private set; }

    /// <param name="lost">An exception of a run that has passed.</param>
    /// <param name="replay">That run.</param>
    /// <param name="runSerially">Gets the number of the trial, and returns the exceptions of the same calls; null if one has blocked.</param>
    public void Investigate(Gap lost, Replay<TInput> replay, Func<int, IEnumerable<Gap>?> runSerially)
    {
        var (first, trials) = _suspects.GetValueOrDefault(lost, (replay, 0));
        if (
            Rejected is null
            && trials < TrialsMax
            && !_intended.Contains(lost)
            && !accepted.Covers(lost)
            && runSerially(trials) is { } serial
        )
        {
            _intended.UnionWith(serial);
            _suspects[lost] = (first, trials + 1);
        }
    }

    /// <summary>Ends the search. Returns a run with an exception that no serial run had; null for none.</summary>
    public Replay<TInput>? Reject()
    {
        Rejected = _suspects.Keys.FirstOrDefault(one => !_intended.Contains(one));
        return Rejected is null ? null : _suspects[Rejected].First;
    }
}
