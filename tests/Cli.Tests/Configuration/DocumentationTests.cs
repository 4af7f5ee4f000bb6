using Wetware.Host;
using Wetware.Testing;

namespace Wetware.Cli.Tests.Configuration;

/// <summary><c>docs/reference/configuration.md</c> lists all options.</summary>
public class DocumentationTests
{
    private const string Begin = "<!-- options -->";
    private const string End = "<!-- /options -->";

    /// <summary>Writes the table if the environment contains WW_GOLDEN=rewrite.</summary>
    [Fact]
    public void The_table_of_options_is_that_of_the_program()
    {
        var path = Path.Combine(Conformance.Root, "docs", "reference", "configuration.md");
        var text = File.ReadAllText(path);
        var (begin, end) = (text.IndexOf(Begin, StringComparison.Ordinal), text.IndexOf(End, StringComparison.Ordinal));
        Assert.True(begin >= 0 && end > begin, $"{path} lacks {Begin} or {End}");
        var expected = $"{text[..(begin + Begin.Length)]}\n\n{Table()}\n{text[end..]}";
        if (Environment.GetEnvironmentVariable("WW_GOLDEN") == "rewrite")
        {
            File.WriteAllText(path, expected);
            return;
        }

        Assert.True(text == expected, $"{path} is out of date; WW_GOLDEN=rewrite updates it");
    }

    private static string Table() =>
        "| name | default | values | what it does |\n| --- | --- | --- | --- |\n"
        + string.Concat(
            WetwareOptions.Settings.Select(setting =>
                $"| `{setting.Name}` | {Default(setting.Write(WetwareOptions.Default))} | "
                + $"{$"{setting.Value} {setting.Range}".Trim()} | {setting.Help} |\n"
            )
        );

    private static string Default(IReadOnlyList<string> texts) =>
        texts.Count == 0 || texts[0].Length == 0 ? "" : $"`{string.Join(',', texts)}`";
}
