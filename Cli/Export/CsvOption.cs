using System.CommandLine;
using Wetware.Core;

namespace Wetware.Cli.Export;

/// <summary>The option <c>--csv</c>.</summary>
internal sealed class CsvOption : Option<string?>
{
    public CsvOption()
        : base("--csv")
    {
        Description =
            "safe guards formulas with an apostrophe; excel also writes a byte order mark; raw leaves values unchanged, for programs. [default: safe]";
        HelpName = "safe|excel|raw";
    }

    /// <exception cref="WetwareOptionsException">The value is invalid, or the output is not CSV.</exception>
    public CsvMode Read(ParseResult parsed, ResultFormat format) =>
        parsed.GetValue(this)?.ToLowerInvariant() switch
        {
            null => CsvMode.Safe,
            _ when format != ResultFormat.Csv => throw new WetwareOptionsException("--csv needs an output in CSV"),
            "safe" => CsvMode.Safe,
            "excel" => CsvMode.Excel,
            "raw" => CsvMode.Raw,
            var other => throw new WetwareOptionsException($"--csv must be safe, excel or raw, not '{other}'"),
        };
}
