using System.CommandLine;
using Wetware.Cli.Parsing;
using Wetware.Core;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Crawling;

/// <summary>The options of <c>ww crawl</c> that say when its output counts as complete.</summary>
internal sealed class RowRuleFlags(LossFlags losses)
{
    private readonly ListOption _require = new("--require")
    {
        Description = "A field that needs a value in every row. A page without it counts as lost. Repeat for several.",
        HelpName = "field",
    };
    private readonly Option<ulong> _rows = new("--min-rows")
    {
        Description = "Fail with fewer rows than this; for an archive or a mirror, pages.",
        HelpName = "count",
    };
    private readonly Option<string?> _drop = new("--accept-drop")
    {
        Description = "Replace the earlier file although its rows or values fall by this much. [default: 20%]",
        HelpName = "count|share",
    };
    private readonly Option<bool> _strict = new("--strict")
    {
        Description = "Treat warnings as losses: with --accept-drop, pages may go, but none may give less than before.",
    };

    public Option[] Options => [_require, _rows, losses.Loss, _drop, _strict];

    /// <exception cref="WetwareOptionsException">An option is invalid, or has no output to judge.</exception>
    public RowRules Read(ParseResult parsed, bool hasOutput, bool hasRows, CrawlRequest request)
    {
        foreach (var option in Options.Where(option => option != _strict && parsed.GetResult(option) is { Implicit: false }))
        {
            if (!hasOutput || (!hasRows && option == _require))
            {
                throw new WetwareOptionsException(
                    $"{option.Name} needs {(option != _require ? "--out, --mirror or --extract" : "--out with CSV or JSON Lines")}, and no link check"
                );
            }
        }

        var (required, names) = (parsed.GetValue(_require) ?? [], Row.NamesOf(request.Extract.Names));
        return required.Except(names, StringComparer.Ordinal).FirstOrDefault() is { } unknown
            ? throw new WetwareOptionsException(
                $"--require names '{unknown}', which is no field; the rows have: {string.Join(", ", names)}"
            )
            : new()
            {
                IsStrict = parsed.GetValue(_strict),
                Required = required,
                RowsMin = parsed.GetValue(_rows),
                Loss = losses.ReadLoss(parsed),
                Drop = parsed.GetValue(_drop) is { } drop ? Allowance.Parse(_drop.Name, drop) : null,
            };
    }
}
