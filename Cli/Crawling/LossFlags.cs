using System.CommandLine;
using System.Globalization;
using Wetware.Cli.Parsing;
using Wetware.Core;

namespace Wetware.Cli.Crawling;

/// <summary>The options that accept the lost URLs of a crawl.</summary>
internal sealed class LossFlags
{
    public ListOption Statuses { get; } =
        new("--accept-status")
        {
            Description = "Error statuses that are final answers, and no broken links or lost pages, such as 403,429 or 5xx.",
            HelpName = "codes",
        };

    public Option<string?> Loss { get; } =
        new("--accept-loss")
        {
            Description = "Succeed although so many URLs are lost, such as 3 or 2%. [default: 0]",
            HelpName = "count|share",
        };

    public Option[] Options => [Statuses, Loss];

    /// <exception cref="WetwareOptionsException">A status is invalid.</exception>
    public ushort[] ReadStatuses(ParseResult parsed) =>
        [.. (parsed.GetValue(Statuses) ?? []).SelectMany(StatusesOf).Distinct().Select(static code => (ushort)code)];

    /// <exception cref="WetwareOptionsException">The value is neither a count nor a share.</exception>
    public Allowance ReadLoss(ParseResult parsed) => parsed.GetValue(Loss) is { } loss ? Allowance.Parse(Loss.Name, loss) : default;

    /// <summary>Refuses these options in a command that judges no crawl, because it lacks another option.</summary>
    public void RefuseAny(ParseResult parsed, string lacking)
    {
        if (Array.Find(Options, option => parsed.GetResult(option) is { Implicit: false }) is { } given)
        {
            throw new WetwareOptionsException($"{given.Name} needs {lacking}");
        }
    }

    private static IEnumerable<int> StatusesOf(string text) =>
        text is [>= '4' and <= '9', 'x' or 'X', 'x' or 'X'] ? Enumerable.Range((text[0] - '0') * 100, 100)
        : int.TryParse(text, CultureInfo.InvariantCulture, out var code) && code is >= 400 and <= 999 ? [code]
        : throw new WetwareOptionsException($"--accept-status must be an error status such as 429 or a class such as 5xx, not '{text}'");
}
