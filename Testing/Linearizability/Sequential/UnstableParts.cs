using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability.Sequential;

/// <summary>The parts of one operation's results that may differ from those of one thread although the class is correct.</summary>
/// <remarks>
/// <c>Pay</c> returns <c>Receipt(Number, Time, Customer)</c>. The time differs between runs, so it is random, and is never compared. The next
/// payment changes the customer's points, so they are live: another thread may change them before the caller has read them. They are
/// compared only if no other call overlaps. The number is always compared. A random part that differs even at the same time, such as a GUID,
/// is an id: see <see cref="SharedIds"/>.
/// </remarks>
/// <param name="acceptsProgress">Whether a result may depend on when background work has run, even after that work has ended.</param>
internal sealed class UnstableParts(bool acceptsProgress)
{
    private readonly HashSet<string> _live = [];
    private readonly HashSet<string> _random = [];
    private readonly HashSet<string> _progress = [];
    private readonly HashSet<string> _drawn = [];
    private readonly HashSet<string> _sharedByChance = [];
    private bool _hasRandomValue;

    public enum Match
    {
        Different,
        Same,

        /// <summary>Background work was at another point than with one thread, so later results may differ too.</summary>
        Diverged,
    }

    public int Count => _live.Count + _random.Count + _progress.Count + _drawn.Count + _sharedByChance.Count + (_hasRandomValue ? 1 : 0);

    public bool ShowsProgress => _progress.Count > 0;

    public bool HasLiveParts => _live.Count > 0;

    public void AddLive(IEnumerable<string> paths) => _live.UnionWith(paths);

    /// <summary>Whether all correct runs agree on which calls give the same instance at this path.</summary>
    public bool HasStableIdentity(string path) =>
        new Content.Difference(path, IsPrivate: false) is var part
        && !Has(_live, part)
        && !Has(_random, part)
        && (path.Length == 0 || !ShowsProgress);

    public void AddRandom(Content.Difference part) => _random.Add(part.Path);

    /// <summary>Notes that the whole value is random, as a new id is. Whether a call gives a value, null or an exception is still compared.</summary>
    public void AddRandomValue() => _hasRandomValue = true;

    /// <summary>Notes the random parts in which two runs differ that had the same clock.</summary>
    public void AddDrawn(CallResult one, CallResult other) =>
        _drawn.UnionWith(
            from part in one.Content.DifferencesFrom(other.Content)
            where !part.IsPrivate && (Has(_random, part) || AreRandomValues(one, other))
            select part.Path
        );

    /// <summary>Notes that a drawn part is no id, because runs with one thread disagree on which calls share it.</summary>
    public void AddSharedByChance(string path) => _sharedByChance.Add(path);

    /// <summary>The ids in a result, without those in collections.</summary>
    public SharedIds.Id[] IdsOf(CallResult result) =>
        _drawn.Count == 0 || !result.HasValue || ShowsProgress
            ? []
            :
            [
                .. from path in _drawn
                where !_sharedByChance.Contains(path) && !Has(_live, new(path, IsPrivate: false))
                let part = result.Content.Find(path)
                where part is not null
                select new SharedIds.Id(path, part.Text),
            ];

    /// <summary>Notes a part that depends on when background work runs, unless that work had ended.</summary>
    public void AddProgress(Content.Difference part, CallResult result)
    {
        if (MayShowProgress(result))
        {
            _progress.Add(part.Path);
        }
    }

    /// <summary>The differences of two results with one thread that nothing known explains.</summary>
    public List<Content.Difference> Unexplained(CallResult one, CallResult other) =>
        AreRandomValues(one, other)
            ? []
            : one.Content.DifferencesFrom(other.Content).FindAll(part => !Has(_random, part) && !IsPrivateState(part));

    /// <param name="expected">The result with one thread.</param>
    /// <param name="actual">The result that is judged.</param>
    /// <param name="isAlone">Whether no other call has overlapped it.</param>
    /// <param name="leftOut">Receives each difference that is excused, with the reason.</param>
    public Match Compare(CallResult expected, CallResult actual, bool isAlone, List<string> leftOut)
    {
        if (AreRandomValues(expected, actual))
        {
            leftOut.Add("the value, which differs between runs");
            return Match.Same;
        }

        var match = Match.Same;
        foreach (var part in expected.Content.DifferencesFrom(actual.Content))
        {
            if (Has(_random, part))
            {
                leftOut.Add($"{part}, which differs between runs");
            }
            else if (IsPrivateState(part))
            {
                leftOut.Add("the private fields of an object that later calls change");
            }
            else if (Has(_live, part) && (!isAlone || actual.IsSettled == false))
            {
                leftOut.Add($"{part} while other threads could change it");
            }
            else if (Has(_progress, part) && MayShowProgress(actual))
            {
                leftOut.Add($"{part} while background work could change it, and the calls after that");
                match = Match.Diverged;
            }
            else
            {
                return Match.Different;
            }
        }

        return match;
    }

    private static bool Has(HashSet<string> paths, Content.Difference part) => paths.Count > 0 && paths.Any(part.IsWithin);

    private bool AreRandomValues(CallResult one, CallResult other) => _hasRandomValue && one.HasValue && other.HasValue;

    /// <summary>A handle leads to the private state of its owner, such as a count of spins, which no order of calls explains.</summary>
    private bool IsPrivateState(Content.Difference part) => part.IsPrivate && HasLiveParts;

    private bool MayShowProgress(CallResult result) =>
        (acceptsProgress || result.IsSettled != true) && !DiscardedTasks.IndicatesBug(result.Thrown);
}
