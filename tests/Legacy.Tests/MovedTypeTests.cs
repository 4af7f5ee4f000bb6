using System.Xml.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Wetware.Testing;

namespace Wetware.Legacy.Tests;

/// <summary>The public types of commit 11057b5 can be named as before: a using directive, and the simple name.</summary>
[Long]
public class MovedTypeTests
{
    /// <summary>Parts of the node's machinery that have no public successor.</summary>
    private static readonly string[] s_gone =
    [
        "Wetware.Crawler.CrawlDecision",
        "Wetware.Crawler.CrawlPlan",
        "Wetware.Crawler.CrawlScope",
        "Wetware.Crawler.CrawlStep",
        "Wetware.Crawler.Fetch.CrawlWorker",
        "Wetware.Crawler.Fetch.CrawlWorkerOptions",
        "Wetware.Crawler.Fetch.FetchPurpose",
        "Wetware.Crawler.Fetch.ICrawlObserver",
        "Wetware.Crawler.Fetch.ICrawlQueue",
        "Wetware.Crawler.Fetch.Visitor",
        "Wetware.Crawler.LinkExtractor",
        "Wetware.Crawler.Politeness",
        "Wetware.Crawler.RobotsCache",
        "Wetware.Host.Consensus.ConsensusException",
        "Wetware.Queue.SessionNumbers",
    ];

    [Fact]
    public void Every_type_but_the_listed_ones_compiles_under_its_old_name()
    {
        var usings = XDocument
            .Load(Path.Combine(Conformance.Root, "Node", "Legacy", "build", "Wetware.Legacy.targets"))
            .Descendants("WetwareLegacyUsing")
            .ToLookup(static item => item.Attribute("Old")!.Value, Directive, StringComparer.Ordinal);
        var empty = CSharpCompilation.Create(
            "user",
            references: Directory
                .GetFiles(AppContext.BaseDirectory, "Wetware.*.dll")
                .Where(static path => path != typeof(MovedTypeTests).Assembly.Location)
                .Concat([typeof(object).Assembly.Location, System.Reflection.Assembly.Load("System.Runtime").Location])
                .Select(static path => MetadataReference.CreateFromFile(path))
        );
        var types = File.ReadAllLines(Path.Combine(Conformance.Root, "tests", "Released", "11057b5", "types.txt"));

        var failed =
            from space in types.GroupBy(static type => type[..type.LastIndexOf('.')], StringComparer.Ordinal)
            let fields = space.Select(static (type, i) => $"object _{i} = typeof({SimpleName(type)});\n")
            let tree = CSharpSyntaxTree.ParseText(
                $"{string.Concat(usings[space.Key])} using {space.Key}; class User {{\n{string.Concat(fields)}}}"
            )
            from error in empty.AddSyntaxTrees(tree).GetSemanticModel(tree).GetDiagnostics()
            where error.Severity == DiagnosticSeverity.Error
            select space.ElementAtOrDefault(error.Location.GetLineSpan().StartLinePosition.Line - 1) ?? error.ToString();

        Assert.Equal(s_gone, failed.Order(StringComparer.Ordinal));
    }

    private static string Directive(XElement item) =>
        $"global using {(item.Attribute("Alias") is { } alias ? $"{alias.Value} = " : "")}{item.Attribute("Include")!.Value};";

    private static string SimpleName(string type) =>
        type[(type.LastIndexOf('.') + 1)..].Split('`') switch
        {
            [var name, [var arity]] => $"{name}<{new string(',', arity - '1')}>",
            var parts => parts[0],
        };
}
