using Wetware.Linearizability.Scheduling;
using Wetware.Linearizability.Weaving;

namespace Wetware.Linearizability.Exploring;

/// <summary>Records which statements of the user's code a test has reached, and which it has run while another thread was at work.</summary>
internal sealed class LineCoverage(Sandbox sandbox, string testClass)
{
    private readonly Dictionary<SiteId, Statement> _reached = [];

    /// <summary>Grows whenever a statement or a branch is reached or overlapped for the first time.</summary>
    public int Progress { get; private set; }

    /// <summary>The lines that no run has reached, in the classes that some run has entered.</summary>
    public IReadOnlyList<string> Unreached
    {
        get
        {
            var reached = UnderTest.Select(static one => one.Site).ToHashSet<Site>(ReferenceEqualityComparer.Instance);
            var classes = reached.Select(static site => (site.File, site.Class)).ToHashSet();
            var files = reached.Select(static site => site.File).ToHashSet(StringComparer.Ordinal);
            return ByMethod(
                sandbox.Statements.Where(site =>
                    files.Contains(site.File) && classes.Contains((site.File, site.Class)) && !reached.Contains(site)
                )
            );
        }
    }

    /// <summary>The lines that have only run alone, outside constructors and disposal.</summary>
    public IReadOnlyList<string> NeverOverlapped =>
        ByMethod(
            UnderTest
                .Where(static one =>
                    !one.HasOverlapped && one.Site.Method.Split('.')[^1] is not ("ctor" or "cctor" or "Dispose" or "DisposeAsync")
                )
                .Select(static one => one.Site)
        );

    /// <summary>A class of which only lambdas have run has passed them to the test, as a factory, and is not under test.</summary>
    private IEnumerable<Statement> UnderTest =>
        _reached
            .Values.Where(static one => !one.IsOfTest && one.Site.Action == Site.Statement)
            .GroupBy(static one => one.Site.Class, StringComparer.Ordinal)
            .Where(static same => same.Any(static one => one.Site.Function?.Contains(">b__", StringComparison.Ordinal) != true))
            .SelectMany(static same => same);

    public void OnStatement(ControlledThread thread, SiteId id)
    {
        if (!_reached.TryGetValue(id, out var statement))
        {
            var site = sandbox.Find(id)!;
            _reached[id] = statement = new(site, site.Class == testClass && site.Action == Site.Statement);
            Progress++;
        }

        thread.IsBetweenCalls |= statement.IsOfTest && thread.Locks.Count == 0;
        if (!statement.HasOverlapped && thread.Scheduler.IsOtherAtWork)
        {
            statement.HasOverlapped = true;
            Progress++;
        }
    }

    /// <summary>One entry for each method, such as "Rates.cs:12, 14 (Rates.Refresh)".</summary>
    private static ValueList<string> ByMethod(IEnumerable<Site> sites) =>
        new(
            from site in sites.OrderBy(static one => one.File, StringComparer.Ordinal).ThenBy(static one => one.Line)
            group site by (site.File, site.Method) into same
            let others = same.Select(static one => $", {one.Line}").Distinct(StringComparer.Ordinal).Skip(1)
            select $"{same.First().Place}{string.Concat(others)} ({same.Key.Method})"
        );

    private sealed record Statement(Site Site, bool IsOfTest)
    {
        public bool HasOverlapped { get; set; }
    }
}
