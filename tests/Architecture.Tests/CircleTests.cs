using Wetware.Architecture.Tests.Code;

namespace Wetware.Architecture.Tests;

/// <summary>Folders on the same level must not depend on each other in a circle.</summary>
public class CircleTests
{
    private static readonly Lazy<Dictionary<Type, HashSet<Type>>> Uses = new(static () => CodeGraph.Instance.TypeUses());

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

    private static Dictionary<Type, HashSet<Type>> UsesOf(string assembly)
    {
        var ours = CodeGraph.Instance.Assemblies.Single(one => one.GetName().Name == assembly);

        // Module entry points are left out: each is at the root of its project, but has the namespace of IWetwareModule.
        bool IsOurs(Type type) =>
            type.Assembly == ours
            && type.Namespace?.StartsWith("Wetware.", StringComparison.Ordinal) == true
            && !type.IsAssignableTo(typeof(Host.Modules.IWetwareModule));
        return Uses.Value.Where(type => IsOurs(type.Key)).ToDictionary(type => type.Key, type => type.Value.Where(IsOurs).ToHashSet());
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
