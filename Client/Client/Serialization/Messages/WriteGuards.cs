using System.Collections;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Wetware.Client.Serialization.Messages;

/// <summary>Makes a contract refuse, while it writes, each runtime type, comparer and field that its reader would not get.</summary>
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

    /// <summary>Gives up on a value whose getter does not show its field. The value is then written tolerantly, and read back.</summary>
    public static void RequireField(JsonPropertyInfo property, Shape shape, Member member)
    {
        var (get, field) = (property.Get!, member.Field!);
        var type = shape.Of(field.FieldType);
        property.Get = owner =>
        {
            var shown = get(owner);
            var stored = field.GetValue(owner);
            return ReferenceEquals(stored, shown) || Shows(type, stored, shown) ? shown : throw new LossException(Loss.OfValue);
        };
    }

    /// <summary>Like <see cref="RequireField"/>, for a value that its reader's constructor would refuse, or would give another field.</summary>
    public static void RequireConstructor(JsonTypeInfo type, Shape shape)
    {
        var construction = shape.Construction;
        if (!construction.IsChosen || construction.IsPlain || construction.IsInDoubt)
        {
            return;
        }

        // The reader puts back each other argument.
        Member[] arguments = [.. construction.Arguments.OfType<Member>()];
        var kept = Array.FindAll(arguments, one =>
            one.Field is not null
            && (one.IsAutomatic ? Comparers.CanHave(shape.Of(one.Type)) : shape.Of(one.Field.FieldType).Kind == ShapeKind.Leaf)
        );
        var hasSets = Array.Exists(shape.Sent, one => construction.ParameterOf(one) is null && Comparers.CanHave(shape.Of(one.StoredType)));

        // The initial comparers come from the first object that is remade.
        var keeps =
            construction.TakesFields && !hasSets && Array.TrueForAll(arguments, static one => one.IsAutomatic)
                ? Emitted.KeepsArguments(shape, taken: [])
                : null;
        type.OnSerializing += owner =>
        {
            if (keeps is not null && (keeps(owner) || kept.Length == 0))
            {
                return;
            }

            var made = shape.Behavior.Remake(owner, keepsIdentity: false);
            foreach (var member in kept)
            {
                var (stored, again) = (member.Field!.GetValue(owner), member.Field.GetValue(made));
                if (
                    !Equals(stored, again)
                    && !(member.IsAutomatic && Comparers.AreEqual(Comparers.Of(shape, stored), Comparers.Of(shape, again)))
                )
                {
                    throw new LossException(Loss.OfValue);
                }
            }
        };
    }

    /// <summary>Refuses a key of the extension data that the reader would take for a member.</summary>
    public static void RequireOwnKeys(JsonTypeInfo type, Shape shape, Member data)
    {
        var comparer = type.Options.PropertyNameCaseInsensitive ? StringComparer.OrdinalIgnoreCase : StringComparer.Ordinal;
        var names = type.Properties.Where(static one => !one.IsExtensionData).Select(static one => one.Name).ToHashSet(comparer);
        type.OnSerializing += owner =>
        {
            foreach (var (key, _) in data.Get(owner) is { } entries ? Items.EntriesOf(entries) : [])
            {
                if (names.TryGetValue((string)key, out var name))
                {
                    throw new LossException(
                        new Loss($"has a key that would be read as the member \"{name}\" of {shape.Name}", "remove that key").In(data)
                    );
                }
            }
        };
    }

    /// <summary>Refuses the comparers in a member that is not read back.</summary>
    /// <param name="type">The contract of its owner.</param>
    /// <param name="shape">The type of its owner.</param>
    /// <param name="member">The member.</param>
    public static void RequireComparers(JsonTypeInfo type, Shape shape, Member member)
    {
        var stored = shape.Of(member.StoredType);
        if (
            !TypeReview.IsGuarded(shape, member)
            || member.HasConverter
            || !stored.HoldsComparers
            || (shape.IsApplicationObject && shape.Construction.IsInDoubt)
        )
        {
            return;
        }

        var hasNames = type.Properties.Any(one => one.Name == member.Name + Comparers.Suffix);

        // The reader puts the items of such a member into a collection like its initial value.
        var adopts =
            shape.IsApplicationObject
            && shape.Construction.ParameterOf(member) is null
            && (member.Role != MemberRole.Settable || Comparers.CanHave(stored));
        var isFilled = new Lazy<bool>(
            () =>
                stored.Type is { Namespace: "System.Collections.Generic", IsClass: true } && ContractEditor.IsFilledInPlace(shape, member),
            LazyThreadSafetyMode.PublicationOnly
        );
        var isSimple = !stored.Item.HoldsComparers && !Items.IsView(stored.Type);
        var get = member.Role == MemberRole.Settable ? member.Property!.Get! : member.GetStored;
        type.OnSerializing += owner =>
        {
            if (get(owner) is not { } items)
            {
                return;
            }

            // Most members have their declared class with the default comparer, or a list behind an interface.
            var initial = adopts ? shape.Behavior.InitialItemsOf(member, owner) : null;
            if (isSimple && initial?.Comparer is null && IsPlain(stored, items, initial?.Items))
            {
                return;
            }

            var names = hasNames ? Comparers.Describe(stored, items, initial?.Comparer) : null;
            if (FindLoss(stored, items, names, initial?.Items, isFilled.Value) is { } loss)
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
    /// <param name="isFilled">Whether the reader adds the items straight to such a collection.</param>
    public static Loss? FindLoss(Shape declared, object? items, ReadOnlySpan<char> names, object? initial, bool isFilled = false)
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

        if (expected is not null && !isFilled && MergesByDefault(declared, source))
        {
            return Loss.OfFinerComparer;
        }

        return declared.Item.HoldsComparers ? FindInnerLoss(declared, items, end < 0 ? default : names[(end + 1)..]) : null;
    }

    /// <summary>The reader first puts the items into a collection with the default comparer. For hashed strings, none is finer.</summary>
    private static bool MergesByDefault(Shape declared, object items) =>
        Narrowing.Merges(declared.InMessage)
        && declared.Of(items.GetType()).ComparerProperty?.PropertyType != typeof(IEqualityComparer<string>)
        && Declarations.Try(() => Items.Convert(items, declared.InMessage.ReadEmpty()!.GetType())) is { } read
        && Items.Count(read) < Items.Count(items);

    private static bool Shows(Shape type, object? stored, object? shown)
    {
        if (stored is null || shown is null || type.Kind == ShapeKind.Leaf)
        {
            return Equals(stored, shown);
        }

        return type.HasItems
            ? type.Of(stored.GetType()).HasOnlyItems
                && (
                    ReferenceEquals(stored, Items.Unwrap(shown))
                    || new FieldComparison(isState: false).CompareContents(type, stored, shown) is null
                )
            : new FieldComparison(isState: false).Compare(type, stored, shown) is null;
    }

    private static bool IsPlain(Shape declared, object items, object? initial) =>
        items.GetType() == declared.Type
            ? Comparers.Of(declared, items) is null
            : (initial is null || !declared.Of(initial.GetType()).HoldsComparers)
                && declared.Of(items.GetType()) is { HasItems: true, HoldsComparers: false };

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

    /// <summary>Refuses a <c>JsonElement?</c> that holds JSON's null, which would come back without a value.</summary>
    internal sealed class OptionalElement : JsonConverter<JsonElement?>
    {
        public override JsonElement? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            JsonElement.ParseValue(ref reader);

        public override void Write(Utf8JsonWriter writer, JsonElement? value, JsonSerializerOptions options)
        {
            if (value is not { ValueKind: not JsonValueKind.Null } element)
            {
                // System.Text.Json adds the path to this kind of exception.
                var loss = new Loss(
                    "holds JSON's null, and would come back without a value",
                    "declare it as a JsonElement, or set it to null"
                );
                throw new JsonException(loss.Problem, new LossException(loss));
            }

            element.WriteTo(writer);
        }
    }
}
