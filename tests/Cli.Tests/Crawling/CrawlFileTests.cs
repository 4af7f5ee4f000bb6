using System.Text;
using Wetware.Cli.Crawling;
using Wetware.Cli.Export;
using Wetware.Core;
using Wetware.Core.Files;

namespace Wetware.Cli.Tests.Crawling;

/// <summary>The input files of a crawl, and the table cells in its output.</summary>
public sealed class CrawlFileTests
{
    [Theory]
    [InlineData("https://a.example/1\t37\nhttps://a.example/2\t5")]
    [InlineData("name;url\n\"Tea; green\";https://a.example/1\n;\nCup;\"https://a.example/2\"")]
    [InlineData("url,note\nhttps://a.example/1,\"two\nlines\"\nhttps://a.example/2,")]
    [InlineData("\uFEFF# mine\na.example/1\n\n  a.example/2 # second")]
    public void A_list_has_the_same_URLs_however_it_is_saved(string text) =>
        Assert.Equal(
            ["https://a.example/1", "https://a.example/2"],
            new UrlList("list", _ => { }).Read(TextFile.Lines(new MemoryStream(Encoding.UTF8.GetBytes(text)), "list", 100))
        );

    [Fact]
    public void A_bad_line_is_reported_with_its_text_or_skipped()
    {
        string[] lines = ["https://a.example/1", "ftp://a.example/", "https://a.example/2"];
        var notes = new List<string>();

        var failure = Assert.Throws<WetwareOptionsException>(() => new UrlList("list", notes.Add).Read(lines).ToList());

        Assert.StartsWith("line 2 of list is not an http or https URL: 'ftp://a.example/'", failure.Message, StringComparison.Ordinal);
        Assert.Equal([lines[0], lines[2]], new UrlList("list", notes.Add) { SkipsBadLines = true }.Read(lines));
        Assert.Contains(lines[1], Assert.Single(notes), StringComparison.Ordinal);
    }

    [Fact]
    public void A_cookie_file_yields_the_cookies_that_have_not_expired()
    {
        const string Text = "# Netscape\r\n#HttpOnly_.a.example\tTRUE\t/x\tTRUE\t0\tid\t7\r\na.example FALSE / FALSE 5 old 1\r\n";
        var now = DateTimeOffset.FromUnixTimeSeconds(6);

        Assert.Equal(
            new("a.example", "id", "7")
            {
                IncludesSubdomains = true,
                Path = "/x",
                IsSecure = true,
            },
            Assert.Single(CookieFile.Read(Text, "file", now))
        );
        Assert.Throws<WetwareOptionsException>(() => CookieFile.Read("a.example FALSE / FALSE NaN id 7", "file", now).ToList());
    }

    [Theory]
    [InlineData("x;=3+3;y", "\"x;'=3+3;y\"")]
    [InlineData("a\u001b[31m", @"a\x1b[31m")]
    public void A_cell_is_neither_a_formula_nor_an_escape_code(string text, string cell) =>
        Assert.Equal(cell + "\r\n", CsvText.Row([text]));

    [Fact]
    public void CSV_suits_Excel_or_a_program()
    {
        Assert.Equal("\uFEFF'-20%,'@shop\r\n", CsvText.Header(["-20%", "@shop"], CsvMode.Excel));
        Assert.Equal("-20%,\"\e;=1\"\r\n", CsvText.Header(["-20%", "\e;=1"], CsvMode.Raw));
    }
}
