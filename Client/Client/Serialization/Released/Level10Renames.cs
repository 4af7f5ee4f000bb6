using System.Text.Json;
using Wetware.Client.Serialization.Messages;

namespace Wetware.Client.Serialization.Released;

/// <summary>Decides whether a command of cluster level 9 or 10 looks renamed. Replicas of earlier releases decide alike, so it must never change.</summary>
/// <remarks>
/// Each build writes all its members in their order. For Invoice(string Id, int Total), <c>{"Id":"a","Amount":40}</c> has a number under
/// another name in the place of Total, so it looks like a rename. <c>{"Id":"a"}</c> is from before Total was added, and
/// <c>{"Id":"a","Amount":40,"Total":3}</c> is from before Amount was dropped.
/// </remarks>
internal static class Level10Renames
{
    /// <summary>Like <see cref="FindByOrder"/>. It also finds the data that a type's new attributes would drop.</summary>
    public static Rename? Find(ReadOnlySpan<byte> json, Shape shape) => FindByOrder(json, shape) ?? FindMovedView(json, shape);

    /// <summary>Finds the data that an earlier release has sent under the name of a getter, whose field has got <c>[JsonInclude]</c> since.</summary>
    public static Rename? FindMovedView(ReadOnlySpan<byte> json, Shape shape)
    {
        foreach (var (view, shown) in shape.Kind == ShapeKind.Object ? shape.Behavior.Views : [])
        {
            if (Renames.HasOnlyView(json, view, shown))
            {
                return new(shape, view.Name, shown);
            }
        }

        return null;
    }

    /// <inheritdoc cref="RenameRule"/>
    public static Rename? FindByOrder(ReadOnlySpan<byte> json, Shape shape)
    {
        if (shape.Kind != ShapeKind.Object || shape.Layout.HandlesUnknown)
        {
            return null;
        }

        var (layout, slots) = (shape.Layout, shape.Layout.Slots);
        var reader = Layout.Open(json);
        var next = 0;
        Rename? rename = null;
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            var found = layout.Find(ref reader, next);
            var unknown = found < 0 && !layout.IsMetadata(ref reader) ? reader.GetString() : null;
            reader.Read();
            if (found >= 0)
            {
                if (found < next || !AreOptional(slots.AsSpan(next..found)))
                {
                    return null;
                }

                next = found + 1;
            }
            else if (unknown is not null)
            {
                if (next >= slots.Length)
                {
                    return null;
                }

                var fits = reader.TokenType == slots[next].Needs && !reader.ValueSpan.SequenceEqual("0"u8);
                if (fits && layout.FindInAnyCase(unknown) is null && !shape.Ignores(unknown))
                {
                    rename ??= new(shape, unknown, slots[next].Member);
                }

                next++;
            }

            reader.Skip();
        }

        return AreOptional(slots.AsSpan(next)) ? rename : null;
    }

    private static bool AreOptional(ReadOnlySpan<Layout.Slot> slots)
    {
        foreach (var slot in slots)
        {
            if (slot.Needs != JsonTokenType.None)
            {
                return false;
            }
        }

        return true;
    }
}
