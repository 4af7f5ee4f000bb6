using FsCheck.Fluent;
using Wetware.Cli.Crawling;
using Wetware.Core;
using Wetware.Crawler;
using Wetware.Testing;

namespace Wetware.Cli.Tests.Parsing;

/// <summary>Generated lists of URLs.</summary>
public sealed class UrlListFuzzTests
{
    [Theory]
    [InlineData("urls.txt", null)]
    [InlineData("urls.csv", null)]
    [InlineData("urls.csv", "2")]
    [InlineData("urls.txt", "line")]
    public void Any_text_gives_canonical_URLs_or_an_error_that_names_the_file(string name, string? column) =>
        Property.Check(
            Gen.Elements(
                "http://a.example/~\nhttps://b.example~c.example~url~sep=~\n~\n~,~;~|~\t~ ~\"~'~<~>~#~?q=~@~:~//~%~1~\u00fc~\uFEFF".Split(
                    '~'
                )
            ),
            pieces =>
            {
                var list = new UrlList(name, static _ => { }) { Column = column, SkipsBadLines = true };
                try
                {
                    foreach (var text in list.Read(string.Concat(pieces).Split('\n')))
                    {
                        Assert.True(CanonicalUrl.TryParse(text, out var url));
                        Assert.Equal(text, url.Text);
                    }
                }
                catch (WetwareOptionsException failure)
                {
                    Assert.Contains(name, failure.Message, StringComparison.Ordinal);
                }
            },
            cases: 500,
            steps: 20
        );

    [Theory]
    [InlineData(',')]
    [InlineData(';')]
    [InlineData('\t')]
    public void A_saved_table_gives_exactly_its_URLs(char separator)
    {
        var note = Gen.Elements("", "plain", "a, b", "a;b", "say \"hi\"", "two\nlines", "a\tb", "1,5", "x|y", "shop.example", "no #1");
        var row =
            from before in note
            from path in Gen.Elements("", "a,b", "a;b=1", "?q=1,2", "a%20b")
            from after in note
            select new[] { before, "https://a.example/" + path, after };
        Property.Check(
            row,
            rows =>
            {
                var lines = rows.Prepend(["name", "url", "note"])
                    .SelectMany(cells => string.Join(separator, cells.Select(Quote)).Split('\n'));
                var list = new UrlList("urls.csv", static _ => { }) { SkipsBadLines = rows.Length == 0 };
                Assert.Equal(rows.Select(static cells => cells[1]), list.Read(lines));
            },
            cases: 200,
            steps: 5
        );

        string Quote(string cell) =>
            cell.AsSpan().ContainsAny(separator, '"', '\n') ? $"\"{cell.Replace("\"", "\"\"", StringComparison.Ordinal)}\"" : cell;
    }
}
