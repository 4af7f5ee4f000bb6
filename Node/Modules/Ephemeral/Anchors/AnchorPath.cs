using Wetware.Core;
using Wetware.Rpc;

namespace Wetware.Host.Services.Anchors;

/// <summary>
/// The path from one anchor (a named slot in a tree) to another below it. Paths are printable ASCII without blanks and backslashes. They
/// are normalized like file paths, and cannot lead above their start.
/// </summary>
internal readonly struct AnchorPath
{
    private readonly string[]? _names;

    private AnchorPath(string[] names) => _names = names;

    public ReadOnlySpan<string> Names => _names;

    public bool IsRoot => Names.IsEmpty;

    /// <exception cref="RpcException">The text is not a path, or is too long or too deep.</exception>
    public static AnchorPath Parse(string text)
    {
        if (text.Length > Limits.AnchorPathCharsMax)
        {
            throw new WetwareException(FailureReason.TooLarge, $"a path has at most {Limits.AnchorPathCharsMax} characters")
            {
                Limit = ExceededLimit.Of(Limits.AnchorPathCharsMax),
            };
        }

        foreach (var character in text)
        {
            if (character is < '!' or > '~' or '\\')
            {
                throw new WetwareException(FailureReason.Invalid, "a path has printable ASCII characters only, no blank and no backslash");
            }
        }

        var names = new List<string>();
        foreach (var name in text.Split('/', StringSplitOptions.RemoveEmptyEntries))
        {
            if (name == "..")
            {
                names.RemoveRange(Math.Max(0, names.Count - 1), Math.Min(1, names.Count));
            }
            else if (name != ".")
            {
                names.Add(name);
            }
        }

        return names.Count <= Limits.AnchorDepthMax
            ? new AnchorPath([.. names])
            : throw new WetwareException(FailureReason.TooLarge, $"a path has at most {Limits.AnchorDepthMax} names")
            {
                Limit = ExceededLimit.Of(Limits.AnchorDepthMax),
            };
    }

    /// <summary>The path without its first name.</summary>
    public AnchorPath Tail => new(Names[1..].ToArray());

    public override string ToString() => "/" + string.Join('/', _names ?? []);
}
