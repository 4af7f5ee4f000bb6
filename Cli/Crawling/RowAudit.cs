using Wetware.Cli.ConsoleIO;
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
    private readonly Walls _walls;
    private readonly RowSources _sources;
    private readonly ulong _archivedBefore;
    private readonly WaitingRooms _rooms = new();
    private readonly RowTotals _totals;
    private readonly int[] _required;
    private readonly List<MissingUrl> _suspects = [];
    private readonly List<MissingUrl> _lost = [];
    private readonly List<MissingUrl> _excused = [];
    private readonly List<(ulong Count, string Reason)> _unlisted = [];

    /// <summary>
    /// The number of URLs that have rows or are lost. A percentage in <c>--accept-loss</c> refers to it, plus the losses from
    /// <c>AddLoss</c>.
    /// </summary>
    private ulong _expected;

    private ulong _archived;

    /// <summary>Whether the user has given <c>--extract-on</c>, and no URL has matched it yet.</summary>
    private bool _lacksNamedPage;

    public RowAudit(CrawlOutput.Plan plan, EarlierRows? earlier, EarlierBodies? bodies)
    {
        (_rules, _fields, _earlier) = (plan.Rules, plan.Request.Extract.Names, earlier);
        _missing = new(plan.Request);
        _lacksNamedPage = plan.Request.Extract.Pages.Count > 0;
        _totals = new(Row.NamesOf(_fields));
        _required = [.. Row.NamesOf(_fields).Index().Where(one => _rules.Required.Contains(one.Item)).Select(static one => one.Index)];

        _changes = earlier is null ? null : new(earlier, _missing, plan.Request.Extract.Each.Length == 0);
        _bodyChanges = bodies is null || _rules.Drop is not null ? null : new(bodies);
        _walls = new(plan.Request, _missing);
        _sources = new(plan.Request);
        _archivedBefore = bodies?.Count ?? 0;
    }

    /// <summary>The number of lost URLs that are in the list of missing URLs.</summary>
    public ulong Lost => (ulong)_lost.Count;

    /// <summary>The pages that have led to rows. Needs <see cref="Finish"/> first.</summary>
    public IndexPages Indexes => _sources.Indexes;

    /// <summary>The checks that the rows as a whole have failed.</summary>
    public List<string> Faults { get; } = [];

    public bool IsPassed => Faults.Count == 0 && IsLossAccepted;

    /// <summary>The URLs that do not count as lost, but look suspicious, so that a retry should fetch them again.</summary>
    public IEnumerable<string> Doubted => (_changes?.Doubted ?? []).Concat(_walls.Doubted);

    /// <summary>The messages for the user about losses and failed checks, with the options that would accept them.</summary>
    public IEnumerable<string> Notes =>
        _lost
            .GroupBy(static one => one.Kind)
            .OrderBy(static same => same.Key)
            .Select(same => $"lost {Urls((ulong)same.Count())}{Explain(same.Key)}, such as {Example(same)} ({Advise(same)})")
            .Concat(_unlisted.Select(static one => $"{one.Count} {one.Reason}"))
            .Select(loss => $"{(IsLossAccepted ? "accepted" : "incomplete")}: {loss}")
            .Concat(Faults.Select(static fault => $"incomplete: {fault}"))
            .Concat(
                _excused.Count == 0
                    ? []
                    :
                    [
                        $"warning: {Urls((ulong)_excused.Count)} gave less than expected, which --accept-drop accepts, such as {Example(_excused)}",
                    ]
            );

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
        _lacksNamedPage = _lacksNamedPage && !_missing.IsNamed(item.Url) && !_missing.IsNamed(item.FinalUrl);
        var (entry, sum) = Judge(item, rows);
        entry = isLoginLost && entry is not null ? entry with { Kind = MissingKind.Login } : entry;
        _expected += rows.Count > 0 || entry is { IsLost: true } ? 1u : 0;
        _changes?.Reach(item);
        _sources.Take(item, sum);
        var isHeld = _fields.Count > 0 && sum.Values == 0 && entry is not null && _rooms.Holds(item, entry);
        isHeld |= _changes?.Holds(item, sum, entry) == true;
        isHeld |= _walls.Holds(item, sum, entry is { Kind: MissingKind.Changed } ? null : entry);
        _archived += item is { Outcome: PageOutcome.Page or PageOutcome.Unchanged, NoArchive: false } ? 1u : 0;
        if (entry is { IsLost: true })
        {
            _suspects.Add(entry);
            return null;
        }

        isHeld |= _bodyChanges?.Holds(item, entry) == true;
        return isHeld ? null : entry;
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

        if (_fields.Count > 0 && _totals is { Rows: > 0, HasValues: false } && !_rules.AcceptsAnyDrop)
        {
            Faults.Add("no row has any value (check --extract)");
        }

        if (_lacksNamedPage && _earlier is null && !_rules.AcceptsAnyDrop)
        {
            Faults.Add("no URL matches --extract-on");
        }

        var hasDropped = CheckDrop() && _rules.Drop is null;
        _sources.Finish();
        List<MissingUrl> all =
        [
            .. _suspects,
            .. _rooms.Finish(),
            .. _changes?.Finish(_totals.Rows < _earlier!.Totals.Rows, hasDropped, _sources) ?? [],
            .. _bodyChanges?.Finish() ?? [],
            .. _walls.Finish(),
        ];
        var held = all.GroupBy(static one => one.Url, StringComparer.Ordinal).Select(same => Merge([.. same])).ToList();
        _lost.AddRange(held.Where(static one => one.IsLost));
        _expected = Math.Max(_expected, Lost);
        return held;
    }

    private static string Example(IEnumerable<MissingUrl> same) =>
        same.Select(static one => $"{one.Url}: {Printable.Of(one.Reason)}").First();

    private static string Explain(MissingKind kind) =>
        kind switch
        {
            MissingKind.Outage => " to outages",
            MissingKind.Login => ", because the site did not accept the login",
            MissingKind.Invalid => " whose rows lack a field of --require",
            MissingKind.Changed => " that gave less than for the earlier file",
            MissingKind.Wall => " whose answers look like a wall",
            _ => " to other failures, which the site has not called final",
        };

    private string Advise(IGrouping<MissingKind, MissingUrl> same)
    {
        var statuses = string.Join(',', same.Select(static one => one.Status).Where(static status => status >= 400).Distinct().Order());
        string[] parts =
        [
            same.Key switch
            {
                MissingKind.Outage => "--host-wait waits longer",
                MissingKind.Login => "sign in again",
                _ => "--exclude leaves out a URL that you do not need",
            },
            statuses.Length == 0 || same.Key == MissingKind.Login ? "" : $"--accept-status {statuses} accepts such answers",
            IsLossAccepted ? "" : $"--accept-loss {Lost + Unlisted} accepts this run",
        ];
        return string.Join("; ", parts.Where(static part => part.Length > 0));
    }

    /// <summary>Chooses one of the entries that several checks have made for a URL. It is a suspect if any of them says so.</summary>
    private MissingUrl Merge(List<MissingUrl> same)
    {
        var suspects = same.FindAll(static one => one.IsLost);
        if (suspects.Count == 0)
        {
            return same[0];
        }

        if (_rules.Drop is null || _rules.IsStrict)
        {
            return suspects[0];
        }

        // With --accept-drop, a page may give less than it did, and with 100%, less than its siblings. But no option for the size of the
        // output lets a wall replace a good row: a page that does both stays a suspect.
        var replacesRow = _fields.Count > 0 && suspects.Exists(static one => one.Kind == MissingKind.Changed);
        return suspects.Find(one =>
            one.Kind != MissingKind.Changed && (one.Kind != MissingKind.Wall || !_rules.AcceptsAnyDrop || replacesRow)
        ) ?? Excuse(suspects[0]);
    }

    private MissingUrl Excuse(MissingUrl suspect)
    {
        _excused.Add(suspect);
        return suspect with { Kind = MissingKind.Warning };
    }

    /// <summary>Returns whether the output has fallen too far.</summary>
    private bool CheckDrop()
    {
        if (FindDrop(_rules.Drop is { } accepted ? new(accepted) : DropLimit.Usual) is not { } fall)
        {
            return false;
        }

        // Advise the smallest share that passes. For a fall to nothing, that is a count, because 100% turns other checks off.
        var percent = Enumerable.Range(1, 99).FirstOrDefault(share => FindDrop(new(new(share, IsPercent: true))) is null);
        var least = percent > 0 ? $"{percent}%" : $"{Math.Max(_earlier?.Totals.Rows ?? 0, _archivedBefore)}";
        Faults.Add($"against the earlier file, {fall} (--accept-drop {least} accepts this run)");
        return true;
    }

    private string? FindDrop(DropLimit limit)
    {
        if (limit.IsExceeded(_archivedBefore, _archived, _archivedBefore))
        {
            return $"the pages fell from {_archivedBefore} to {_archived}";
        }

        return _earlier is null ? null : _totals.FallFrom(_earlier.Totals, limit);
    }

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
}
