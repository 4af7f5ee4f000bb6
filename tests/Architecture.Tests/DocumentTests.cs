using System.Text.RegularExpressions;
using Wetware.Architecture.Tests.Code;

namespace Wetware.Architecture.Tests;

/// <summary>The links of the documentation lead somewhere, and its quotations are code that compiles.</summary>
public partial class DocumentTests
{
    private static IEnumerable<string> Pages =>
        [
            .. Directory.EnumerateFiles(Sources.Root, "*.md"),
            .. Directory.EnumerateFiles(Path.Combine(Sources.Root, "bench"), "*.md"),
            Path.Combine(Sources.Root, "tests", "Published", "README.md"),
            Path.Combine(Sources.Root, "tests", "README.md"),
            Path.Combine(Sources.Root, "fuzz", "README.md"),
            .. Directory.EnumerateFiles(Path.Combine(Sources.Root, "docs"), "*.md", SearchOption.AllDirectories),
            .. Directory.EnumerateFiles(Path.Combine(Sources.Root, "samples"), "README.md", SearchOption.AllDirectories),
        ];

    [Fact]
    public void Links_lead_to_a_file_and_a_heading()
    {
        var broken =
            from page in Pages
            from link in Link().Matches(File.ReadAllText(page))
            where link.Groups["file"].Success
            let file = link.Groups["file"].Length == 0 ? page : Path.Combine(Path.GetDirectoryName(page)!, link.Groups["file"].Value)
            where !Path.Exists(file) || (link.Groups["anchor"].Success && !Anchors(file).Contains(link.Groups["anchor"].Value))
            select $"{page}: {link.Value}";
        Assert.True(!broken.Any(), string.Join('\n', broken));
    }

    [Fact]
    public void Quoted_code_is_in_its_source()
    {
        var stale =
            from page in Pages
            from quote in Quotation().Matches(File.ReadAllText(page))
            let source = File.ReadAllText(Path.Combine(Sources.Root, quote.Groups["file"].Value))
            where !Dense(source).Contains(Dense(quote.Groups["code"].Value), StringComparison.Ordinal)
            select $"{page} differs from {quote.Groups["file"]}";
        Assert.True(!stale.Any(), string.Join('\n', stale));
    }

    /// <summary>Rpc.Tests checks the code of capnp.md.</summary>
    [Fact]
    public void All_code_of_the_guides_is_quoted()
    {
        var loose =
            from page in Pages
            where Path.GetFileName(page) != "capnp.md"
            where Quotation().Replace(File.ReadAllText(page), "").Contains("```csharp", StringComparison.Ordinal)
            select $"{page} has code without <!-- from FILE -->";
        Assert.True(!loose.Any(), string.Join('\n', loose));
    }

    private static string Dense(string code) => string.Concat(code.Where(static c => !char.IsWhiteSpace(c)));

    private static IEnumerable<string> Anchors(string page) =>
        from line in File.ReadLines(page)
        where line.StartsWith('#')
        select string.Concat(line.Where(static c => char.IsLetterOrDigit(c) || c is ' ' or '-' or '_'))
            .Trim()
            .Replace(' ', '-')
            .ToLowerInvariant();

    /// <summary>Matches a link without a URL scheme. It also matches code, so that text in code is not taken for a link.</summary>
    [GeneratedRegex(@"```[\s\S]*?```|`[^`\n]*`|\]\((?<file>[^):#\s]*)(#(?<anchor>[^)]*))?\)", RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex Link();

    [GeneratedRegex(@"<!-- from (?<file>\S+) -->\s+```\w+(?<code>[\s\S]*?)```", RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex Quotation();
}
