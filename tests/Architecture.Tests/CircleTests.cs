using Wetware.Architecture.Tests.Code;

namespace Wetware.Architecture.Tests;

/// <summary>Folders on the same level must not depend on each other in a circle. The number of files in circles must not grow.</summary>
public class CircleTests
{
    /// <summary>
    /// How many files fewer than the limit are allowed before the limit must be lowered. So an improvement need not change this file.
    /// </summary>
    private const int Slack = 5;

    /// <summary>The maximum number of files in circles for each assembly. Never raise a number. Lower it when it has fallen.</summary>
    public static TheoryData<string, int> FilesInCircles() =>
        new()
        {
            { "Wetware.Core", 0 },
            { "Wetware.Capnp", 45 },
            { "Wetware.Rpc", 36 },
            { "Wetware.Compiler", 6 },
            { "Wetware.Hosting", 0 },
            { "Wetware.Testing", 0 },
            { "Wetware.Protocol", 3 },
            { "Wetware.Client", 16 },
            { "Wetware.Membership", 8 },
            { "Wetware.Raft", 19 },
            { "Wetware.Queue", 2 },
            { "Wetware.Wasm", 56 },
            { "Wetware.Wasmtime", 0 },
            { "Wetware.Crawler", 0 },
            { "Wetware.Host", 22 },
        };

    public static TheoryData<string> Assemblies() => [.. Layers.Names];

    /// <summary>The files directly in a folder are its interface: they may use the folders inside it and be used by them.</summary>
    [Theory]
    [MemberData(nameof(Assemblies))]
    public void Folders_beside_each_other_form_no_circle(string assembly)
    {
        var arrows = (
            from type in UsesOf(assembly)
            from used in type.Value
            let arrow = Beside(type.Key.Namespace!, used.Namespace!)
            where arrow is not null
            group $"{type.Key.Name} uses {used.Name}" by arrow.Value
        ).ToDictionary(arrow => arrow.Key, arrow => arrow.ToArray());
        var folders = arrows
            .Keys.SelectMany(arrow => new[] { arrow.From, arrow.To })
            .Distinct()
            .ToDictionary(
                folder => folder,
                folder => arrows.Keys.Where(arrow => arrow.From == folder).Select(arrow => arrow.To).ToHashSet()
            );
        var offences =
            from circle in Cycles.Of(folders)
            from arrow in arrows
            where circle.Contains(arrow.Key.From) && circle.Contains(arrow.Key.To)
            orderby arrow.Value.Length
            select $"{arrow.Key.From} -> {arrow.Key.To}: {string.Join(", ", arrow.Value.Take(20))}";
        Assert.True(!offences.Any(), $"These arrows form a circle; the thinnest is the first to look at.\n{string.Join('\n', offences)}");
    }

    [Theory]
    [MemberData(nameof(FilesInCircles))]
    public void Files_in_circles_only_become_fewer(string assembly, int known)
    {
        var circles = Cycles.Of(UsesOf(assembly));
        var found = circles.Sum(circle => circle.Count);
        var named = string.Join('\n', circles.Select(circle => string.Join(", ", circle.Select(type => type.Name).Order())));
        Assert.True(found <= known, $"{found} files of {assembly} need each other, more than the {known} so far:\n{named}");
        Assert.True(
            found > known - Slack,
            $"Only {found} files of {assembly} need each other now. Write {found} instead of {known} here, so that it stays so."
        );
    }

    private static Dictionary<Type, HashSet<Type>> UsesOf(string assembly)
    {
        bool IsOurs(Type type) =>
            type.Assembly.GetName().Name == assembly && type.Namespace?.StartsWith(assembly, StringComparison.Ordinal) == true;
        return CodeGraph
            .Instance.TypeUses()
            .Where(type => IsOurs(type.Key))
            .ToDictionary(type => type.Key, type => type.Value.Where(IsOurs).ToHashSet());
    }

    /// <summary>The two sibling folders that contain the namespaces; null if one contains the other.</summary>
    private static (string From, string To)? Beside(string from, string to)
    {
        var (left, right) = (from.Split('.'), to.Split('.'));
        var common = left.Zip(right).TakeWhile(part => part.First == part.Second).Count();
        return common == left.Length || common == right.Length
            ? null
            : (string.Join('.', left.Take(common + 1)), string.Join('.', right.Take(common + 1)));
    }
}
