using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability.Sequential;

/// <summary>The parts of one operation's results that may differ from those of one thread although the class is correct.</summary>
/// <remarks>
/// <c>Pay</c> returns <c>Receipt(Number, Time, Customer)</c>. The time differs between runs, so it is random, and is never compared. The next
/// payment changes the customer's points, so they are live: another thread may change them before the caller has read them. They are
/// compared only if no other call overlaps. The number is always compared.
/// </remarks>
/// <param name="acceptsProgress">Whether a result may depend on when background work has run, even after that work has ended.</param>
internal sealed class UnstableParts(bool acceptsProgress)
{
    private readonly HashSet<string> _live = [];
    private readonly HashSet<string> _progress = [];

    public enum Match
    {
        Different,
        Same,

        /// <summary>Background work was at another point than with one thread, so later results may differ too.</summary>
        Diverged,
    }

    public RandomParts Random { get; } = new();

    public int Count => _live.Count + Random.Count + _progress.Count;

    public bool ShowsProgress => _progress.Count > 0;

    public bool HasLiveParts => _live.Count > 0;

    public void AddLive(IEnumerable<string> paths) => _live.UnionWith(paths);

    /// <summary>Whether all correct runs agree on which calls give the same instance at this path.</summary>
    public bool HasStableIdentity(string path) =>
        new Content.Difference(path, IsPrivate: false) is var part
        && !Has(_live, part)
        && (path.Length == 0 || !Random.Touches(part))
        && (path.Length == 0 || !ShowsProgress);

    /// <summary>The ids in a result, without those in collections.</summary>
    public SharedIds.Id[] IdsOf(CallResult result) =>
        !Random.MayHaveIds || !result.HasValue || ShowsProgress
            ? []
            :
            [
                .. from path in Random.IdPaths
                where !IsLive(path)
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
    public List<Content.Difference> Unexplained(CallResult one, CallResult other, bool findsOrder = false) =>
        AreRandomValues(one, other)
            ? []
            : one
                .Content.DifferencesFrom(other.Content, Random, findsOrder)
                .FindAll(part => !IsRandomMember(part) && !IsPrivateState(part));

    /// <summary>Whether two results differ in a part that is random in other aspects, so that chance may be the cause.</summary>
    public bool MayDifferByChance(CallResult one, CallResult other) =>
        Random.Count > 0 && one.HasValue && other.HasValue && Unexplained(one, other).Exists(Random.Touches);

    /// <param name="expected">The result with one thread.</param>
    /// <param name="actual">The result that is judged.</param>
    /// <param name="isAlone">Whether no other call has overlapped it.</param>
    /// <param name="leftOut">Receives each difference that is excused, with the reason.</param>
    public Match Compare(CallResult expected, CallResult actual, bool isAlone, List<string> leftOut)
    {
        if (AreRandomValues(expected, actual))
        {
            leftOut.Add(DescribeRandom("the value", ""));
            return Match.Same;
        }

        var match = Match.Same;
        foreach (var part in expected.Content.DifferencesFrom(actual.Content, Random))
        {
            if (IsRandomMember(part))
            {
                leftOut.Add(DescribeRandom(part.ToString(), part.Path));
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

    private bool IsLive(string path) => Has(_live, new(path, IsPrivate: false));

    private string DescribeRandom(string name, string path) =>
        Random.IsId(path) && !ShowsProgress && !IsLive(path)
            ? $"{name}, which differs between runs; as an id, it was checked only for duplicates"
            : $"{name}, which differs between runs";

    private bool IsRandomMember(Content.Difference part) => part.Path.Length > 0 && Random.Touches(part) && Random.Explains(part);

    /// <summary>Of a result that is random as a whole, it is still compared whether it is a value, null or an exception.</summary>
    private bool AreRandomValues(CallResult one, CallResult other) =>
        Random.HasWholeValue
        && one.HasValue
        && other.HasValue
        && one.Content.DifferencesFrom(other.Content, Random).TrueForAll(Random.Explains);

    /// <summary>A handle leads to the private state of its owner, such as a count of spins, which no order of calls explains.</summary>
    private bool IsPrivateState(Content.Difference part) => part.IsPrivate && HasLiveParts;

    private bool MayShowProgress(CallResult result) =>
        (acceptsProgress || result.IsSettled != true) && !DiscardedTasks.IndicatesBug(result.Thrown);
}
