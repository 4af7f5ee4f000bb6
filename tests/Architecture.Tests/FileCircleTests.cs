using System.Text.RegularExpressions;
using Wetware.Architecture.Tests.Code;

namespace Wetware.Architecture.Tests;

/// <summary>
/// No folder is in a circle with the files and folders beside it, unless it is listed here. Unlike <see cref="CircleTests"/>, this sees
/// each file by its path, also one at the root of a project, and one whose public type has the namespace of another folder.
/// </summary>
[Medium]
public partial class FileCircleTests
{
    /// <summary>This file holds and validates the settings of all layers, so any layer may use it.</summary>
    private const string Options = "Node/Runtime/RuntimeOptions.cs";

    /// <summary>
    /// Folders that implement the types beside them, and use those types in turn: a capability has a hook, and a hook returns capabilities.
    /// Prefer breaking a new circle to listing it.
    /// </summary>
    private static readonly string[] Listed =
    [
        .. In("Core", "Multiformats Threading"),
        .. In("Crawler", "Fetch Urls"),
        .. In("Membership/Gossip", "Broadcast Pex"),
        .. In("Client/Client.Hosting", "Consumers Declarations"),
        .. In(
            "Client/Client",
            "Administration Anchors Blobs Crawling Locks Machines Net Processes Programs Queues Recurring Routing Sessions"
        ),
        .. In("Client/Client/Queues", "Commands Consumers DeadLetters Keys Partitions"),
        .. In("Node/Host", "Backup Migration"),
        .. In("Queue", "Frontier Keys Messages Repair Sessions Snapshots Storage"),
        .. In("Raft/Log", "Format"),
        .. In("Rpc/Rpc", "Hooks Link"),
        .. In("Testing/Linearizability", "Engine Files Values"),
        .. In("Testing/Testing", "Deterministic"),
        .. In("Wasm/Wasm", "Compile Legacy Runtime Validation"),
    ];

    [Fact]
    public void Only_the_listed_folders_are_in_a_circle_with_their_neighbours()
    {
        var uses = new Dictionary<string, HashSet<string>>();
        foreach (var (from, to) in FileUses().Where(static use => use.From != Options && use.From != use.To))
        {
            var (left, right) = (from.Split('/'), to.Split('/'));
            var depth = left.Zip(right).TakeWhile(static part => part.First == part.Second).Count() + 1;
            var (user, used) = (string.Join('/', left[..depth]), string.Join('/', right[..depth]));
            uses.TryAdd(user, []);
            uses[user].Add(used);
        }

        var circles = Cycles.Of(uses);
        var found = circles
            .SelectMany(static circle => circle)
            .Where(static part => !part.EndsWith(".cs", StringComparison.Ordinal))
            .ToList();
        var unlisted = found
            .Except(Listed)
            .Order()
            .Select(folder =>
                $"{folder}, with {string.Join(' ', circles.Single(circle => circle.Contains(folder)).Select(Path.GetFileName))}"
            );
        Assert.True(!unlisted.Any(), $"These folders are in a circle:\n{string.Join('\n', unlisted)}");
        Assert.Empty(Listed.Except(found));
    }

    [Fact]
    public void The_root_of_the_runtime_has_only_its_entry_point_and_its_options() =>
        Assert.Equal(
            [Options, "Node/Runtime/WetwareRuntime.cs"],
            Sources.All.Select(static source => source.Path).Where(static path => path[..(path.LastIndexOf('/') + 1)] == "Node/Runtime/")
        );

    private static IEnumerable<string> In(string parent, string folders) => folders.Split(' ').Select(folder => $"{parent}/{folder}");

    /// <summary>The uses between the files of each project that ships.</summary>
    private static IEnumerable<(string From, string To)> FileUses()
    {
        var declared = (
            from source in Sources.All
            where char.IsUpper(source.Path[0])
            let space = Namespace().Match(source.Text).Groups["name"].Value
            from type in Declaration().Matches(source.Text)
            let arity = type.Groups["parameters"].Success ? $"`{type.Groups["parameters"].Value.Split(',').Length}" : ""
            select (Name: $"{space}.{type.Groups["name"].Value}{arity}", source.Path)
        ).ToLookup(static type => type.Name, static type => type.Path);
        Assert.NotEmpty(declared["Wetware.Host.WetwareRuntime"]);

        // A type without a single file is generated, or has the same name in two projects.
        string? FileOf(Type type) => declared[type.FullName!].ToList() is [var only] ? only : null;
        return from type in CodeGraph.Instance.TypeUses()
            from used in type.Value
            where used.Assembly == type.Key.Assembly
            let use = (From: FileOf(type.Key), To: FileOf(used))
            where use is { From: not null, To: not null }
            select (use.From, use.To);
    }

    [GeneratedRegex(@"^namespace (?<name>[\w.]+);", RegexOptions.Multiline | RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex Namespace();

    [GeneratedRegex(
        @"^(public|internal) ([a-z]+ )*(class|struct|interface|enum|record) (?<name>[A-Z]\w*)(<(?<parameters>[^>]+)>)?",
        RegexOptions.Multiline | RegexOptions.ExplicitCapture,
        10_000
    )]
    private static partial Regex Declaration();
}
