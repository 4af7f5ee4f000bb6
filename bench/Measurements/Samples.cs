using Wetware.Measuring.Reports;

namespace Wetware.Bench.Measurements;

/// <summary>
/// Collects one figure from each round, for a table with a column for each system. Rows and systems are printed in the order in which they
/// were first added.
/// </summary>
internal sealed class Samples(string title, string unit)
{
    private readonly List<(string Row, string System, double Value)> _all = [];

    private string[] Systems => [.. _all.Select(static one => one.System).Distinct()];

    public void Add(string row, string system, double value) => _all.Add((row, system, value));

    /// <summary>Prints the medians with their ranges.</summary>
    public void Print() => Print(title, Systems, (row, system) => Find(row, system)?.Describe(unit));

    /// <summary>Also prints how the first system compares with each other one.</summary>
    public void PrintWithRatios(bool isMoreBetter)
    {
        Print();
        if (Systems is [var first, .. var others])
        {
            Print($"{first} relative to", others, (row, system) =>
                Find(row, system) is { } other ? Find(row, first)?.Versus(other, isMoreBetter) : null
            );
            PrintVerdict(isMoreBetter);
        }
    }

    /// <summary>Says in words how the first system compares with each other one.</summary>
    public void PrintVerdict(bool isMoreBetter)
    {
        var rows = _all.Select(static one => one.Row).Distinct().ToArray();
        foreach (var other in Systems.Skip(1))
        {
            var pairs =
                from row in rows
                let ours = Find(row, Systems[0])
                let theirs = Find(row, other)
                where ours is not null && theirs is not null
                select (ours.Value, theirs.Value);
            if (Verdict.Compare(title, Systems[0], other, [.. pairs], isMoreBetter) is { } sentence)
            {
                Console.WriteLine(Verdict.Line(sentence));
            }
        }

        Console.WriteLine();
    }

    /// <summary>Prints how each later row compares with the first one. More is better.</summary>
    public void PrintShares() => PrintShares("relative to the first row", _all.Select(one => (one.Row, _all[0].Row)).Distinct().Skip(1));

    /// <summary>Prints how some rows compare with others. More is better.</summary>
    public void PrintShares(string heading, IEnumerable<(string Row, string Base)> pairs)
    {
        var bases = pairs.ToDictionary();
        Print(heading, Systems, (row, system) =>
            bases.TryGetValue(row, out var other) && Find(other, system) is { } spread
                ? Find(row, system)?.Versus(spread, isMoreBetter: true)
                : null
        );
    }

    private Spread? Find(string row, string system) =>
        Spread.Of(_all.Where(one => one.Row == row && one.System == system).Select(static one => (double?)one.Value));

    private void Print(string heading, string[] systems, Func<string, string, string?> cell) =>
        Table.Print(
            [heading, .. systems],
            from row in _all.Select(static one => one.Row).Distinct()
            where Array.Exists(systems, system => cell(row, system) is not null)
            select systems.Select(system => cell(row, system) ?? "-").Prepend(row).ToArray()
        );
}
