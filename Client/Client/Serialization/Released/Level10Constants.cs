using System.Text.Json;
using Wetware.Client.Serialization.Messages;

namespace Wetware.Client.Serialization.Released;

/// <summary>
/// Drops the values that release 0.9 has skipped in a stored message, such as <c>"Version": "two"</c> for <c>int Version { get; } = 2</c>.
/// </summary>
internal sealed class Level10Constants() : MessageMigration(new("", [], isStrict: false), keepsMetadata: false)
{
    private bool _hasDropped;

    /// <summary>Returns null if the JSON has no such value, or is malformed.</summary>
    public static byte[]? Repair(byte[] json, Shape root)
    {
        var constants = new Level10Constants();
        var repaired = Declarations.Try(() => constants.Rewrite(json, root).ToArray());
        return constants._hasDropped ? repaired : null;
    }

    protected override bool Drops(Shape owner, Member member, JsonElement value)
    {
        var isWrong =
            owner.Behavior.IsFixed(member)
            && (
                value.ValueKind == JsonValueKind.Null
                || (
                    member.Property is { CustomConverter: null, NumberHandling: null }
                    && Declarations.Try(() => value.Deserialize(owner.Of(member.Type).Info!)) is null
                )
            );
        _hasDropped |= isWrong;
        return isWrong;
    }
}
