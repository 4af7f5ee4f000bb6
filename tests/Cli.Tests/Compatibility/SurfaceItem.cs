using System.Globalization;

namespace Wetware.Cli.Tests.Compatibility;

/// <summary>One thing that programs can rely on, written as a line such as <c>flag ww start --listen: 1..n</c>.</summary>
/// <param name="Name">Its kind and its name.</param>
/// <param name="Detail">An arity, a type or a value; empty if only the name is promised.</param>
internal readonly record struct SurfaceItem(string Name, string Detail = "")
{
    public static SurfaceItem Parse(string line) => line.Split(": ", 2) is [var name, var detail] ? new(name, detail) : new(line);

    /// <summary>Returns the items of <paramref name="wanted"/> that <paramref name="offered"/> does not satisfy.</summary>
    public static IEnumerable<SurfaceItem> Missing(IEnumerable<SurfaceItem> wanted, IEnumerable<SurfaceItem> offered)
    {
        var byName = offered.ToLookup(static item => item.Name, StringComparer.Ordinal);
        return wanted.Where(item => !byName[item.Name].Any(item.IsSatisfiedBy));
    }

    public override string ToString() => Detail.Length == 0 ? Name : $"{Name}: {Detail}";

    /// <summary>An arity may widen. Every other detail must stay.</summary>
    private bool IsSatisfiedBy(SurfaceItem other) =>
        Detail.Length == 0
        || Detail == other.Detail
        || (Arity() is var (min, max) && other.Arity() is var (otherMin, otherMax) && otherMin <= min && otherMax >= max);

    private (int Min, int Max)? Arity() =>
        Detail.Split("..") is [var min, var max]
            ? (int.Parse(min, CultureInfo.InvariantCulture), max == "n" ? int.MaxValue : int.Parse(max, CultureInfo.InvariantCulture))
            : null;
}
