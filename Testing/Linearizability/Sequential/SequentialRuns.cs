using Wetware.Core;
using Wetware.Linearizability.Fuzzing;

namespace Wetware.Linearizability.Sequential;

/// <summary>Runs calls with one thread, and learns from such runs which parts of their results are unstable.</summary>
internal sealed class SequentialRuns(
    ResultReader reader,
    RunAlone<Invocation, CallResult> runAlone,
    UnstableParts[] unstable,
    string[] names
)
{
    /// <summary>The number of runs that look for each cause of a difference.</summary>
    private const int Trials = 16;

    /// <summary>How many waits for background work make a long one.</summary>
    private const int LongWaits = 40;

    private bool _mayHaveBackground;
    private bool _isControlled;

    /// <summary>
    /// Whether some result has depended on when background work runs. From then on, that work ends after each call, so that it cannot race.
    /// </summary>
    public bool SettlesEachCall { get; private set; }

    /// <summary>
    /// Set once results after a pause have differed with one thread. For example, a cache removes expired entries in the background, so
    /// its count depends on that work only after a pause.
    /// </summary>
    public Gap? PauseGap { get; private set; }

    /// <summary>Grows with everything that is learned.</summary>
    public int Knowledge => unstable.Sum(static one => one.Count) + (SettlesEachCall ? 1 : 0) + (PauseGap is null ? 0 : 1);

    /// <summary>The results that count as right, until a call blocks.</summary>
    public CallResult[] Run(Invocation[] calls) => Run(calls, _ => SettlesEachCall);

    /// <summary>Notes the parts of a result that have changed since its call returned.</summary>
    public void Reread(Invocation call, CallResult result)
    {
        if (result.Value is not null)
        {
            unstable[call.Operation].AddLive(reader.ChangesOf(result));
        }
    }

    /// <summary>Whether the results differ at another date, hour, minute and second.</summary>
    public bool ShowClock(Invocation[] calls)
    {
        Invocation[] early = [Invocation.PauseOf(TimeSpan.FromDays(1)), .. calls];
        Invocation[] late = [Invocation.PauseOf(new(days: 400, hours: 1, minutes: 1, seconds: 1)), .. calls];
        return FirstDifference(early, Run(early), Run(late)) is not null;
    }

    /// <summary>Looks for other causes than a race, for calls whose results no order has explained.</summary>
    /// <param name="calls">The closest order.</param>
    /// <param name="lengthMin">The number of calls up to the one that does not fit.</param>
    /// <exception cref="InvalidOperationException">A whole result is random, and cannot be left out.</exception>
    public void Investigate(Invocation[] calls, int lengthMin)
    {
        var usual = Run(calls, _ => _mayHaveBackground);
        var others = new List<CallResult[]>();
        for (var trial = 1; trial <= Trials; trial++)
        {
            // The runs end after different calls, so that a returned part also shows a change that a later call undoes.
            others.Add(Run(calls[..Math.Min(calls.Length, lengthMin + trial - 1)], _ => _mayHaveBackground, trial));
            FindRandom(calls, usual, others[^1]);
        }

        // On real threads, no run can be repeated to tell a race from chance.
        if (_isControlled)
        {
            FindIds(calls, usual, others);
        }

        // A call that starts work may return an object which that work changes even before the call returns.
        SettlesEachCall |=
            _mayHaveBackground
            && _isControlled
            && calls[lengthMin - 1].IsOperation
            && unstable[calls[lengthMin - 1].Operation].HasLiveParts;
        var random = new Prng(1);
        for (var trial = 0; trial < Trials && _mayHaveBackground; trial++)
        {
            var chance = trial % 4 / 4.0;
            others.Add(Run(calls, _ => random.Chance(chance)));
            FindProgress(calls, usual, others[^1]);
        }

        others.ForEach(other => FindSharedByChance(calls, usual, other));

        for (var trial = 1; trial <= Trials && PauseGap is null && HasPause(calls, calls.Length); trial++)
        {
            if (
                FirstDifference(calls, Run(calls), Run(calls, _ => SettlesEachCall, trial, preempts: true)) is { } at
                && HasPause(calls, at)
            )
            {
                GiveUpPauses(calls[at]);
            }
        }
    }

    /// <inheritdoc cref="UnstableParts.IdsOf"/>
    public SharedIds.Id[] IdsOf(Invocation call, CallResult result) => call.IsOperation ? unstable[call.Operation].IdsOf(result) : [];

    private static bool HasPause(Invocation[] calls, int length) => calls.Take(length).Any(static call => call.Pause is not null);

    private void GiveUpPauses(Invocation call) => PauseGap = Gap.OfTimedResult(names[call.Operation]);

    private void FindIds(Invocation[] calls, CallResult[] usual, List<CallResult[]> others)
    {
        if (Array.TrueForAll(unstable, static one => one.Random.Count == 0))
        {
            return;
        }

        Differences(Variants.Reseeded).ForEach(static one => one.Random.AddDrawn(one.Part));
        Differences(Variants.OtherDate).ForEach(static one => one.Random.AddDated(one.Part));
        others.Add(Run(calls, _ => _mayHaveBackground, Variants.StoppedClock));
        var ids = new SharedIds();
        foreach (var (at, (call, result)) in calls.Zip(others[^1]).Index())
        {
            foreach (var origin in ids.Push(IdsOf(call, result)).Where(origin => origin.First < at))
            {
                unstable[call.Operation].Random.AddRepeated(origin.Path);
            }
        }

        List<(RandomParts Random, Content.Difference Part)> Differences(int variant) =>
            [
                .. from pair in calls.Zip(usual, Run(calls, _ => _mayHaveBackground, variant))
                where pair.First.IsOperation && pair.Second.HasValue && pair.Third.HasValue
                let random = unstable[pair.First.Operation].Random
                from part in pair.Second.Content.DifferencesFrom(pair.Third.Content, random)
                select (random, part),
            ];
    }

    private void FindSharedByChance(Invocation[] calls, CallResult[] usual, CallResult[] other)
    {
        var (usualIds, otherIds) = (new SharedIds(), new SharedIds());
        foreach (var (call, one, another) in calls.Zip(usual, other))
        {
            foreach (var origin in SharedIds.Disagreements(usualIds.Push(IdsOf(call, one)), otherIds.Push(IdsOf(call, another))))
            {
                unstable[call.Operation].Random.AddSharedByChance(origin.Path);
            }
        }
    }

    private void FindRandom(Invocation[] calls, CallResult[] usual, CallResult[] other)
    {
        while (FirstDifference(calls, usual, other) is { } at)
        {
            var parts = unstable[calls[at].Operation].Unexplained(usual[at], other[at], findsOrder: true);
            if (parts is [])
            {
                parts = unstable[calls[at].Operation].Unexplained(usual[at], other[at]);
            }

            if (parts[0].Path.Length > 0)
            {
                // On real threads, no run has another date, which would show all words that come from the clock.
                parts.ForEach(part =>
                    unstable[calls[at].Operation]
                        .Random.Add(_isControlled ? part : part with { Aspects = part.Aspects | Content.Difference.Value })
                );
                continue;
            }

            if (HasPause(calls, at))
            {
                GiveUpPauses(calls[at]);
                return;
            }

            // On real threads, the cause may be a race with background work.
            if (_isControlled && usual[at].HasValue && other[at].HasValue)
            {
                unstable[calls[at].Operation].Random.Add(parts[0]);
                continue;
            }

            if (!_isControlled && (unstable[calls[at].Operation].ShowsProgress || AgreeAfterLongWaits(calls[..(at + 1)])))
            {
                unstable[calls[at].Operation].AddProgress(parts[0], other[at]);
                return;
            }

            throw new InvalidOperationException(
                $"the class is not deterministic even with one thread, so it cannot be its own model: after [{string.Join("; ", calls.Take(at).TakeLast(Limits.ExplainedOperationsMax))}], "
                    + $"{calls[at]} gave {ValueText.Of(usual[at])} on one instance, and {ValueText.Of(other[at])} on another. "
                    + "Discard that result, as in x => { x.Next(); }, share no state between instances, or write a Model"
                    + (_isControlled ? "" : ". If the class starts tasks or threads, use Explore, which schedules them too")
            );
        }
    }

    /// <summary>On a busy computer, background work can need longer than one wait. A random result differs after any number.</summary>
    private bool AgreeAfterLongWaits(Invocation[] calls)
    {
        Invocation[] patient = [.. calls.SelectMany(static call => Enumerable.Repeat(Invocation.Settle, LongWaits).Append(call))];
        return Enumerable.Range(0, 3).Select(_ => Run(patient)[^1].Text).Distinct(StringComparer.Ordinal).Count() == 1;
    }

    private void FindProgress(Invocation[] calls, CallResult[] usual, CallResult[] other)
    {
        if (FirstDifference(calls, usual, other) is not { } at)
        {
            return;
        }

        if (HasPause(calls, at))
        {
            GiveUpPauses(calls[at]);
            return;
        }

        // On real threads, waiting after each call would make the test too slow.
        SettlesEachCall = _isControlled;
        var parts = unstable[calls[at].Operation];
        parts.Unexplained(usual[at], other[at]).ForEach(part => parts.AddProgress(part, other[at]));
    }

    private int? FirstDifference(Invocation[] calls, CallResult[] usual, CallResult[] other)
    {
        for (var at = 0; at < Math.Min(usual.Length, other.Length); at++)
        {
            if (usual[at].Text != other[at].Text && unstable[calls[at].Operation].Unexplained(usual[at], other[at]).Count > 0)
            {
                return at;
            }
        }

        return null;
    }

    /// <param name="calls">The calls.</param>
    /// <param name="settles">Whether background work ends before a call.</param>
    /// <param name="variant">Decides the random numbers and the time. See also <see cref="Variants"/>.</param>
    /// <param name="preempts">Whether the threads that the object starts are interleaved at random.</param>
    private CallResult[] Run(Invocation[] calls, Predicate<Invocation> settles, int variant = 0, bool preempts = false)
    {
        var planned = new List<(Invocation Call, bool IsAdded)>(calls.Length);
        foreach (var call in calls)
        {
            planned.AddRange(settles(call) ? [(Invocation.Settle, true), (call, false)] : [(call, false)]);
        }

        var results = new List<CallResult>(calls.Length);
        foreach (var ((call, isAdded), result) in planned.Zip(runAlone([.. planned.Select(static one => one.Call)], variant, preempts)))
        {
            if (!isAdded)
            {
                results.Add(result);
                Reread(call, result);
                _isControlled |= result.IsSettled is not null;
                _mayHaveBackground |= call.IsOperation && result.IsSettled != true;
            }
        }

        return [.. results];
    }
}
