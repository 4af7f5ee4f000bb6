using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Wetware.Client.Serialization;

/// <summary>
/// The private fields whose loss release 0.8 has let pass. A program with such a field can be right, so it is refused only if a public
/// member shows the loss. Otherwise it gets a warning.
/// </summary>
internal static class Level9Tolerance
{
    public static bool Covers(Shape shape, Member member) =>
        member.Role == MemberRole.Hidden && (IsNamedAsCache(member) || SetsHiddenFields(shape.Type, shape.Members));

    /// <summary>That release compares a class of .NET only by its text and its JSON, unless it makes random numbers.</summary>
    public static bool Covers(Type opaque) => !opaque.IsValueType && !opaque.IsAssignableTo(typeof(Random));

    /// <summary>That release compares a memory only by its JSON, and so an option of F# unless it holds an object.</summary>
    public static bool CoversParts(Shape holder) => holder.Info?.Kind != JsonTypeInfoKind.Object;

    public static bool IsNamedAsCache(Member member) =>
        member.SourceName.Contains("cache", StringComparison.OrdinalIgnoreCase)
        || member.SourceName.Contains("lazy", StringComparison.OrdinalIgnoreCase);

    public static bool SetsHiddenFields(Type type, Member[] members) =>
        type.IsAssignableTo(typeof(IJsonOnDeserialized))
        || Array.Exists(members, static one => one is { Role: MemberRole.Settable, IsAutomatic: false, Field: null });
}
