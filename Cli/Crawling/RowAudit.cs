using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Crawling;

/// <summary>
/// Decides whether the output of a run is complete, from the run's results, the user's rules, and the earlier file that it would replace. A
/// URL is "lost" if it should be in the output, but is missing or incomplete.
/// </summary>
internal sealed class RowAudit
{
    private readonly RowRules _rules;
    private readonly IReadOnlyList<string> _fields;
    private readonly MissingRows _missing;
    private readonly EarlierRows? _earlier;
    private readonly PageChanges? _changes;
    private readonly BodyChanges? _bodyChanges;
    private readonly Walls? _walls;
    private readonly ulong _archivedBefore;
    private readonly WaitingRooms _rooms = new();
    private readonly RowTotals _totals;
    private readonly int[] _required;
    private readonly SortedDictionary<MissingKind, ulong> _lost = [];
    private readonly List<(ulong Count, string Reason)> _unlisted = [];

    /// <summary>
    /// The number of URLs that have rows or are lost. A percentage in <c>--accept-loss</c> refers to it, plus the losses from
    /// <c>AddLoss</c>.
    /// </summary>
    private ulong _expected;

    private ulong _archived;

    public RowAudit(CrawlOutput.Plan plan, EarlierRows? earlier, EarlierBodies? bodies)
    {
        (_rules, _fields, _earlier) = (plan.Rules, plan.Request.Extract.Names, earlier);
        _missing = new(plan.Request);
        _totals = new(Row.NamesOf(_fields));
        _required = [.. Row.NamesOf(_fields).Index().Where(one => _rules.Required.Contains(one.Item)).Select(static one => one.Index)];

        // With --accept-drop, pages are not compared one by one with the earlier output. Only the totals are checked against the accepted
        // drop.
        _changes = earlier is null || _rules.Drop is not null ? null : new(earlier, _missing, plan.Request.Extract.Each.Length == 0);
        _bodyChanges = bodies is null || _rules.Drop is not null ? null : new(bodies);
        _walls = _rules.Drop is { IsPercent: true, Amount: 100 } ? null : new(plan.Request, _missing);
        _archivedBefore = bodies?.Count ?? 0;
    }

    /// <summary>The number of lost URLs that are in the list of missing URLs.</summary>
    public ulong Lost => _lost.Values.Aggregate(0UL, static (sum, one) => sum + one);

    /// <summary>The checks that the rows as a whole have failed.</summary>
    public List<string> Faults { get; } = [];

    public bool IsPassed => Faults.Count == 0 && IsLossAccepted;

    /// <summary>The URLs that do not count as lost, but look suspicious, so that a retry should fetch them again.</summary>
    public IEnumerable<string> Doubted => (_changes?.Doubted ?? []).Concat(_walls?.Doubted ?? []);

    /// <summary>The messages for the user about losses and failed checks, with the options that would accept them.</summary>
    public IEnumerable<string> Notes =>
        _lost
            .Select(one => $"lost {Urls(one.Value)}{Explain(one.Key)}")
            .Concat(_unlisted.Select(static one => $"{one.Count} {one.Reason}"))
            .Select(loss => $"{(IsLossAccepted ? "accepted" : "incomplete")}: {loss}")
            .Concat(Faults.Select(static fault => $"incomplete: {fault}"));

    private ulong Unlisted => _unlisted.Aggregate(0UL, static (sum, one) => sum + one.Count);

    private bool IsLossAccepted => _rules.Loss.Covers(Lost + Unlisted, _expected + Unlisted);

    public static string Urls(ulong count) => count == 1 ? "1 URL" : $"{count} URLs";

    /// <summary>Returns a result's entry for the list of missing URLs, without recording the result; null if it needs no entry.</summary>
    public MissingUrl? Judge(PageItem item) => Judge(item, Row.Of(item, _fields)).Entry;

    /// <summary>
    /// Records the final result of a URL, and returns its entry for the list of missing URLs. Null if it needs no entry, or if the decision
    /// is deferred to the end of the run.
    /// </summary>
    public MissingUrl? Take(PageItem item, bool isLoginLost)
    {
        var rows = Row.Of(item, _fields);
        rows.ForEach(_totals.Add);
        var (entry, sum) = Judge(item, rows);
        entry = isLoginLost && entry is not null ? entry with { Kind = MissingKind.Login } : entry;
        _expected += rows.Count > 0 || entry is { IsLost: true } ? 1u : 0;
        _changes?.Reach(item);
        var isHeld = _fields.Count > 0 && sum.Values == 0 && entry is not null && _rooms.Holds(item, entry);
        isHeld |= _changes?.Holds(item, sum, entry) == true;
        isHeld |= _walls?.Holds(item, sum, entry) == true;
        _archived += item is { Outcome: PageOutcome.Page or PageOutcome.Unchanged, NoArchive: false } ? 1u : 0;
        if (entry is not { IsLost: true })
        {
            isHeld |= _bodyChanges?.Holds(item, entry) == true;
        }

        return isHeld ? null : Count(entry);
    }

    /// <summary>Counts URLs that are lost without a result of their own, such as links over the limit of pages.</summary>
    public void AddLoss(ulong count, string reason)
    {
        if (count > 0)
        {
            _unlisted.Add((count, reason));
        }
    }

    /// <summary>Checks the rows as a whole, after the last result. Returns the deferred entries for the list of missing URLs.</summary>
    public List<MissingUrl> Finish()
    {
        if (_totals.Rows < _rules.RowsMin)
        {
            Faults.Add($"the run has {_totals.Rows} {(_totals.Rows == 1 ? "row" : "rows")}, and --min-rows is {_rules.RowsMin}");
        }

        if (_fields.Count > 0 && _totals is { Rows: > 0, HasValues: false } && _walls is not null)
        {
            Faults.Add("no row has any value (check --extract; --accept-drop 100% accepts that)");
        }

        if (_earlier is not null && _totals.FallFrom(_earlier.Totals, _rules.Drop) is { } fall)
        {
            Faults.Add($"against the earlier file, {fall} (--accept-drop 100% accepts the change)");
        }

        if (RowTotals.IsSharpFall(_archivedBefore, _archived, _archivedBefore, _rules.Drop))
        {
            Faults.Add(
                $"against the earlier file, the pages fell from {_archivedBefore} to {_archived} (--accept-drop 100% accepts the change)"
            );
        }

        // Several checks can defer the same URL. It counts as lost if any of them says so.
        List<MissingUrl> all =
        [
            .. _rooms.Finish(),
            .. _changes?.Finish(_totals.Rows < _earlier!.Totals.Rows) ?? [],
            .. _bodyChanges?.Finish() ?? [],
            .. _walls?.Finish() ?? [],
        ];
        var held = all.GroupBy(static one => one.Url, StringComparer.Ordinal)
            .Select(static same => same.FirstOrDefault(static one => one.IsLost) ?? same.First())
            .ToList();
        held.ForEach(entry => Count(entry));
        _expected = Math.Max(_expected, Lost);
        return held;
    }

    private static string Explain(MissingKind kind) =>
        kind switch
        {
            MissingKind.Outage => " to outages (--host-wait, --accept-status, --accept-loss)",
            MissingKind.Login => ", because the site did not accept the login; sign in again (--accept-status, if they are forbidden)",
            MissingKind.Invalid => " whose rows lack a field of --require (--accept-loss)",
            MissingKind.Changed => " that gave less than for the earlier file (--accept-drop 100% accepts the change)",
            MissingKind.Wall => " whose answers look like a wall (if they are real pages: --exclude, --accept-loss, --accept-drop 100%)",
            _ => " to other failures, which the site has not called final (--exclude, --accept-loss; --accept-status for a status)",
        };

    private (MissingUrl? Entry, PageRows Sum) Judge(PageItem item, List<Row> rows)
    {
        var (entry, sum) = (_missing.Judge(item), rows.Aggregate(default(PageRows), static (all, row) => all.With(row)));
        if (entry is { IsLost: true })
        {
            return (entry, sum);
        }

        var lacking = _required.Where(i => rows.Exists(row => row.Values[i].Length == 0)).Select(i => Row.NamesOf(_fields)[i]).ToList();
        var isEmpty = _fields.Count > 0 && rows.Count > 0 && sum.Values == 0;
        entry =
            lacking.Count > 0 ? new(item, MissingKind.Invalid, $"a row lacks {string.Join(", ", lacking)}")
            : isEmpty && item.ExtractError.Length > 0 ? new(item, MissingKind.Failed, item.ExtractError)
            : _changes?.Judge(item, sum) ?? (isEmpty ? new(item, MissingKind.Empty, "its row has no value") : entry);
        return (entry, sum);
    }

    private MissingUrl? Count(MissingUrl? entry)
    {
        if (entry is { IsLost: true })
        {
            _lost[entry.Kind] = _lost.GetValueOrDefault(entry.Kind) + 1;
        }

        return entry;
    }
}
