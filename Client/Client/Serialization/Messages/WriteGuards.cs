using System.Collections;
using System.Text.Json.Serialization.Metadata;

namespace Wetware.Client.Serialization.Messages;

/// <summary>Makes a contract refuse, while it writes, each runtime type and each comparer that its reader would not get.</summary>
internal static class WriteGuards
{
    /// <summary>Refuses a subclass that is written as its base, and a collection of another class than the declared one.</summary>
    public static void RequireType(JsonTypeInfo type, Shape shape)
    {
        if (type.Type.IsSealed || !(shape.HasItems || shape is { Kind: ShapeKind.Object, Subclasses.HasFallback: false }))
        {
            return;
        }

        var declared = shape.Type;
        var takesAnyCollection = shape.HasItems && declared.IsInterface;
        type.OnSerializing = Require + type.OnSerializing;

        void Require(object value)
        {
            if (value.GetType() != declared && !(takesAnyCollection && shape.Of(value.GetType()).HasOnlyItems))
            {
                throw new LossException(Loss.OfSubclass(value.GetType(), shape));
            }
        }
    }

    /// <summary>Refuses the comparers in a field or a plain property. A value with other accessors is read back instead.</summary>
    /// <param name="type">The contract of its owner.</param>
    /// <param name="shape">The type of its owner.</param>
    /// <param name="member">The member.</param>
    /// <param name="hasNames">Whether the JSON names its comparers.</param>
    /// <param name="isSet">Whether the reader puts its items into a collection like its initial value, and not into an argument.</param>
    public static void RequireComparers(JsonTypeInfo type, Shape shape, Member member, bool hasNames, bool isSet)
    {
        var stored = shape.Of(member.StoredType);
        if (!HandWrittenMembers.IsPlain(member) || member.HasConverter || !stored.HoldsComparers)
        {
            return;
        }

        var initial = shape.IsApplicationObject ? shape.Initial.Of(member) : null;
        var initialComparer = Comparers.Of(stored, initial);
        var adopted = isSet && (member.Role != MemberRole.Settable || Comparers.CanHave(stored)) ? initial : null;
        var isSimple = initialComparer is null && !stored.Item.HoldsComparers && !Items.IsView(stored.Type);
        var takesList = adopted is null || !stored.Of(adopted.GetType()).HoldsComparers;
        var get = member.Role == MemberRole.Settable ? member.Property!.Get! : member.GetStored;
        type.OnSerializing += owner =>
        {
            // Most members have their declared class with the default comparer, or a list behind an interface.
            var items = get(owner);
            if (items is null || (isSimple && IsPlain(stored, items, takesList)))
            {
                return;
            }

            var names = hasNames ? Comparers.Describe(stored, items, initialComparer) : null;
            if (FindLoss(stored, items, names, adopted) is { } loss)
            {
                throw new LossException(loss.In(member));
            }
        };
    }

    /// <summary>Finds a collection that would come back with another comparer; null if there is none.</summary>
    /// <param name="declared">Its declared type.</param>
    /// <param name="items">The collection.</param>
    /// <param name="names">What <see cref="Comparers.Describe"/> has written for it.</param>
    /// <param name="initial">The collection whose class and comparer the reader takes; null for the defaults.</param>
    public static Loss? FindLoss(Shape declared, object? items, ReadOnlySpan<char> names, object? initial)
    {
        if (items is null || !declared.HoldsComparers || Items.IsUnassigned(items))
        {
            return null;
        }

        var source = Items.SourceOf(items);
        if (Comparers.ChangesKind(declared, source, initial is null ? null : declared.Of(initial.GetType())))
        {
            return Loss.OfSubclass(source.GetType(), declared);
        }

        var end = names.IndexOf('/');
        var own = end < 0 ? names : names[..end];
        var expected = own.IsEmpty || !Comparers.CanHave(declared) ? Comparers.Of(declared, initial) : Comparers.Named(own);
        if (!Comparers.AreEqual(Comparers.Of(declared, source), expected))
        {
            return Loss.OfComparer;
        }

        return declared.Item.HoldsComparers ? FindInnerLoss(declared, items, end < 0 ? default : names[(end + 1)..]) : null;
    }

    private static bool IsPlain(Shape declared, object items, bool takesList) =>
        items.GetType() == declared.Type
            ? Comparers.Of(declared, items) is null
            : takesList && declared.Of(items.GetType()) is { HasItems: true, HoldsComparers: false };

    /// <summary>All inner collections get the comparer of the first, and only if the reader can replace the items of the outer one.</summary>
    private static Loss? FindInnerLoss(Shape declared, object items, ReadOnlySpan<char> names)
    {
        if (Items.IsQuery(items))
        {
            return new("is a query of collections, whose comparers cannot be checked", "call ToList");
        }

        if (declared.Type.IsArray || Items.IsImmutable(declared.Type) || Items.IsView(declared.Type))
        {
            names = default;
        }

        var all = declared.Key is null ? ((IEnumerable)items).Cast<object?>() : Items.EntriesOf(items).Select(static one => one.Value);
        foreach (var item in all)
        {
            if (FindLoss(declared.Item, item, names, initial: null) is { } loss)
            {
                return loss.In("[]");
            }
        }

        return null;
    }
}
