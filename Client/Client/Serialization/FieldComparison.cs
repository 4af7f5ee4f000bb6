using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using Wetware.Client.Serialization.Code;

namespace Wetware.Client.Serialization;

/// <summary>
/// Compares a value with the copy that was read from its JSON, field by field. It judges messages, calls and snapshots alike. Not safe for
/// concurrent use.
/// </summary>
/// <remarks>
/// It reads no getter to find a difference, because the serializer has read the same getter: both would see the masked card number, and
/// miss the real one. Getters are asked only afterwards, about a private field that differs. Say <c>_total</c> is 7, and null in the copy.
/// If <c>Total</c> then answers differently, the value is damaged. If it computes 7 again, the field is a cache. Otherwise nobody can tell.
/// </remarks>
/// <param name="skips">The members that the application keeps out of this kind of JSON.</param>
/// <param name="questionsLeft">How deep questions may nest. A getter can return a new object of its own type, and so on for ever.</param>
internal sealed class FieldComparison(Predicate<Member> skips, int questionsLeft = FieldComparison.QuestionDepthMax)
{
    private const int QuestionDepthMax = 2;

    /// <summary>The most items of a computed sequence that are compared, because it may have no end.</summary>
    private const int ComputedItemsMax = 4_096;

    private const string KeepComparer =
        "declare the member as a set or a dictionary, without a read-only wrapper, and give the comparer to the initial value "
        + "of a property that is no constructor's parameter";

    private const string KeepSettings =
        "keep the comparer of the member's initial value, because JSON does not have a comparer's fields. "
        + "Mark a field that is no setting with [JsonIgnore]";

    private readonly Dictionary<object, object> _copies = [with(ReferenceEqualityComparer.Instance)];

    /// <summary>The further copies of each object that has several. Each pair is compared once, so a cycle ends.</summary>
    private readonly Dictionary<object, HashSet<object>> _splits = [with(ReferenceEqualityComparer.Instance)];

    /// <summary>Returns the differences. They name each member that differs, and each that holds such a member.</summary>
    public Loss[] Compare(Shape declared, object? value, object? copy)
    {
        if (value is null || copy is null || Items.IsUnassigned(value) || Items.IsUnassigned(copy))
        {
            return IsAbsent(value) == IsAbsent(copy) ? [] : [Loss.OfValue(declared)];
        }

        if (ReferenceEquals(value, copy))
        {
            return [];
        }

        if (declared.Kind == ShapeKind.Leaf)
        {
            return CompareLeaves(declared, value, copy);
        }

        RuntimeHelpers.EnsureSufficientExecutionStack();
        if (Declarations.IsTool(value.GetType()) || SharedReferences.IdentityOf(value) is not { } identity)
        {
            return CompareContent(declared, value, copy);
        }

        if (_copies.TryAdd(identity, Items.Unwrap(copy)!))
        {
            return CompareContent(declared, value, copy);
        }

        if (ReferenceEquals(_copies[identity], Items.Unwrap(copy)))
        {
            // Its fields have been judged. But the copy of a static instance is a loss of each member that holds it.
            return declared.Of(value.GetType()) is { Kind: ShapeKind.Object } shared ? FindStatic(shared, value) : [];
        }

        const string Problem = "is the same object as another member, and would come back as a copy";
        Loss split = new(LossKind.Identity, Problem, "keep it in one member, and compute the other");
        _splits.TryAdd(identity, [with(ReferenceEqualityComparer.Instance)]);
        return Join(_splits[identity].Add(Items.Unwrap(copy)!) ? CompareContent(declared, value, copy) : [], [split]);
    }

    private Loss[] CompareContent(Shape declared, object value, object copy)
    {
        if (declared.HasItems)
        {
            return CompareCollections(declared, value, copy);
        }

        // A case of F# is a subclass of its union.
        if (declared.IsUnion)
        {
            return CompareUnions(declared, value, copy);
        }

        var shape = declared.Of(copy.GetType());
        if (value.GetType() != shape.Type)
        {
            return CompareWithBase(declared, shape, value, copy);
        }

        return shape.Kind switch
        {
            ShapeKind.Object => CompareObjects(shape, value, copy),
            ShapeKind.Leaf => CompareLeaves(shape, value, copy),
            _ when shape.HasItems => CompareCollections(shape, value, copy),
            _ when shape.IsUnion => CompareUnions(shape, value, copy),
            _ => CompareOpaque(shape, value, copy),
        };
    }

    /// <summary>Keeps each loss that names a further member. A tree has one loss at any number of paths, but has only a few members.</summary>
    private static Loss[] Join(Loss[] first, Loss[] second)
    {
        if (first.Length == 0 || second.Length == 0)
        {
            return first.Length == 0 ? second : first;
        }

        HashSet<(LossKind, Member?, string, bool, Member? Holder)> named = [];
        List<Loss> kept = [];
        foreach (var loss in first.Concat(second))
        {
            var known = named.Count;
            named.UnionWith(loss.Holders.Append(null).Select(holder => (loss.Kind, loss.Member, loss.Problem, loss.WasTolerated, holder)));
            if (named.Count > known)
            {
                kept.Add(loss);
            }
        }

        return [.. kept];
    }

    private static Loss[] In(string step, Loss[] losses) => losses.Length == 0 ? losses : Array.ConvertAll(losses, loss => loss.In(step));

    private static bool IsAbsent(object? value) => value is null || Items.IsUnassigned(value);

    private static bool IsDamage(Loss loss) => loss.Kind == LossKind.Damage;

    private static bool IsSplit(Loss loss) => loss.Kind == LossKind.Identity;

    private Loss[] CompareLeaves(Shape shape, object value, object copy)
    {
        if (shape.Cases.Parts is [var inner])
        {
            var losses = Compare(inner.Shape, inner.Get(value), inner.Get(copy));
            return Level9Tolerance.CoversParts(shape) ? Array.ConvertAll(losses, static loss => loss with { WasTolerated = true }) : losses;
        }

        if (value.Equals(copy))
        {
            return [];
        }

        if (value is string or char && SurrogateConverter.HasLoneSurrogate(value.ToString()))
        {
            return [new(LossKind.Text, "has half of a surrogate pair, which becomes U+FFFD", "cut text only between characters")];
        }

        if (shape.HasConverter)
        {
            return CompareConverted(value, copy);
        }

        if (shape.TextOf(value) is not { } text || text != shape.TextOf(copy))
        {
            return [Loss.OfValue(shape)];
        }

        const string Remedy = "declare it as a JsonElement, or make it with JsonNodeOptions.PropertyNameCaseInsensitive";
        return value is JsonNode node && MatchesCase(node)
            ? [new(LossKind.Doubt, "would come back with names that ignore case", Remedy)]
            : [];

        static bool MatchesCase(JsonNode? node) =>
            node is JsonArray items ? items.Any(MatchesCase) : node is JsonObject { Options: not { PropertyNameCaseInsensitive: true } };
    }

    private static Loss[] CompareConverted(object? value, object? copy) =>
        Equals(value, copy) || RawFields.AreEqual(value, copy)
            ? []
            : [new(LossKind.Doubt, "is changed by its converter", "let the converter read and write all of it")];

    /// <summary>
    /// Finds an object like <c>Roles.Admin</c>. If only its own class can make one, code surely compares it by reference. But a variable of
    /// another class may only remember it.
    /// </summary>
    private static Loss[] FindStatic(Shape shape, object value)
    {
        if (shape.Public.FindStatic(value) is not { } field)
        {
            return [];
        }

        var isSingleton =
            !shape.IsCreatable && !shape.Public.HasOwnEquals && (field.IsInitOnly || field.DeclaringType!.IsInstanceOfType(value));
        var problem = $"is the static instance {Declarations.PathOf(field)}, and would come back as an unequal copy";
        var remedy = $"make {shape.Name} a record, or {Loss.AddConverter} that returns the instance";
        return [new(isSingleton ? LossKind.Damage : LossKind.Doubt, problem, remedy)];
    }

    private Loss[] CompareUnions(Shape shape, object value, object copy)
    {
        Loss[] losses = [];
        object? sent = null;
        foreach (var part in shape.Cases.Parts)
        {
            var (held, copied) = (part.Get(value), part.Get(copy));
            sent ??= held;
            if ((held is null) != (copied is null))
            {
                return [Loss.OfValue(shape)];
            }

            losses = Join(losses, In(part.Step, Compare(part.Shape, held, copied)));
        }

        // A union that is written by hand can have further fields, for which JSON has no place.
        var others = Declarations
            .FieldsOf(shape.IsFSharpUnion ? null : value.GetType())
            .Where(field => !Equals(field.GetValue(value), sent) && !Declarations.IsIgnored(Declarations.DeclarationOf(field)))
            .SelectMany(field => Compare(shape.Of(field.FieldType), field.GetValue(value), field.GetValue(copy)));
        return others.Any(IsDamage) ? [Loss.OfValue(shape)] : losses;
    }

    /// <summary>Compares what .NET declares without a converter, such as a <see cref="Random"/>, a delegate or a lock.</summary>
    private Loss[] CompareOpaque(Shape shape, object value, object copy)
    {
        if (Declarations.Is(shape.Type, typeof(Lazy<>)))
        {
            var result = shape.Of(shape.Type.GenericTypeArguments[0]);
            return Items.PartOf(value, nameof(Lazy<>.IsValueCreated)) is true
                ? Compare(
                    result,
                    Items.PartOf(value, nameof(Lazy<>.Value)),
                    Declarations.Try(() => Items.PartOf(copy, nameof(Lazy<>.Value)))
                )
                : [];
        }

        var isEqual = value switch
        {
            Delegate handler => handler.Method == ((Delegate)copy).Method,
            StringComparer => value.Equals(copy),
            _ => value.Equals(copy) || Declarations.IsTool(shape.Type) || RawFields.AreEqual(value, copy),
        };
        if (isEqual)
        {
            return [];
        }

        // The capacity of a buffer is no data. But an object that shows nothing can hide anything.
        var text = shape.TextOf(value);
        var looksEqual = Level9Tolerance.Covers(shape.Type) && text == shape.TextOf(copy) && value.ToString() == copy.ToString();
        return looksEqual && text is not (null or "{}") ? [] : [Loss.OfValue(shape) with { WasTolerated = looksEqual }];
    }

    private Loss[] CompareObjects(Shape shape, object value, object copy)
    {
        // Equal fields can still make unequal objects, if Equals compares a part by reference, as a date does its time zone.
        var losses = Join(FindStatic(shape, value), CompareFields(shape, shape.Members, value, copy));
        return losses.Length == 0 && AreUnequal(shape, value, copy) && !shape.HasFieldsBeside(shape.Members)
            ? [new(LossKind.Doubt, "would come back unequal to its original", $"{Loss.AddConverter} for {shape.Spelling}")]
            : losses;
    }

    /// <summary>Asks a hand-written <c>Equals</c>, unless no two objects are equal for it.</summary>
    private static bool AreUnequal(Shape shape, object value, object copy) =>
        shape.Public.HasOwnEquals
        && Declarations.Try(() =>
            Declarations.Clone(value) is var twin && !twin.Equals(copy) && twin.Equals(Declarations.Clone(value)) ? twin : null
        )
            is not null;

    private Loss[] CompareWithBase(Shape declared, Shape shape, object value, object copy)
    {
        var actual = value.GetType();
        var loss = Loss.OfSubclass(actual, declared);
        if (shape.Kind != ShapeKind.Object || !actual.IsAssignableTo(shape.Type))
        {
            return [loss with { Kind = declared.Kind == ShapeKind.Any && copy is JsonElement ? LossKind.Identity : LossKind.Damage }];
        }

        // A proxy stands for its base. A subclass that has only a constructor loses nothing but its name.
        var addsAnything =
            Declarations.FieldsOf(actual).Except(Declarations.FieldsOf(shape.Type)).Any()
            || Declarations
                .MethodsOf(actual)
                .Except(Declarations.MethodsOf(shape.Type))
                .Any(static one => one.IsVirtual && !Declarations.IsGenerated(one));

        // An override has its own field, so only its getter can tell.
        var members = Array.ConvertAll(shape.Members, static one =>
            one.Getter is { IsVirtual: true, IsFinal: false } ? one with { Field = null } : one
        );
        Loss[] own = actual.Assembly.IsDynamic ? [] : [loss with { Kind = addsAnything ? LossKind.Subclass : LossKind.Identity }];
        return Join(own, CompareFields(shape, members, value, copy));
    }

    private Loss[] CompareFields(Shape shape, Member[] members, object value, object copy)
    {
        Loss[] losses = [];
        List<Member>? unexplained = null;
        foreach (var member in members)
        {
            var found = skips(member) ? [] : CompareMember(shape, member, value, copy);
            if (found.Length == 0)
            {
                continue;
            }

            if (member is { IsAutomatic: false, Field: not null } && Array.Exists(found, IsDamage))
            {
                (unexplained ??= []).Add(member);
                continue;
            }

            // OnDeserialized fills a collection for each object, even if two copies of a struct have shared one.
            var isStamped =
                shape.IsStamped(member.Field) || (member.Field is { } field && shape.IsRebuilt(field) && Array.TrueForAll(found, IsSplit));
            losses = Join(losses, Array.ConvertAll(found, loss => Within(shape, member, isStamped ? Stamped(loss) : loss)));
        }

        return unexplained is null
            ? losses
            : Join(Join(losses, FindRehashed(shape, unexplained)), Explain(shape, unexplained, value, copy));
    }

    /// <summary>In one process, a constructor computes the same hash code again, unless the original is the default of a struct.</summary>
    private static Loss[] FindRehashed(Shape shape, List<Member> changed) =>
        [
            .. from member in changed
            where shape.Type.IsValueType && member.Field!.IsInitOnly && shape.Construction.FreshHashes.Contains(member)
            select new Loss(LossKind.Doubt, "is a hash code that would come back changed", "compute it in GetHashCode").In(member),
        ];

    private static Loss Within(Shape shape, Member member, Loss loss) =>
        loss.In(member) with
        {
            WasTolerated = loss.WasTolerated || Level9Tolerance.Covers(shape, member),
        };

    private static Loss Stamped(Loss loss) =>
        loss with
        {
            Kind = LossKind.Doubt,
            Problem = "is overwritten by OnDeserialized",
            Remedy = "if that is intended, mark it with [JsonIgnore]",
        };

    private Loss[] CompareMember(Shape shape, Member member, object value, object copy)
    {
        if (member.Field is { } field)
        {
            return member.HasConverter
                ? CompareConverted(field.GetValue(value), field.GetValue(copy))
                : Compare(shape.Of(field.FieldType), field.GetValue(value), field.GetValue(copy));
        }

        // Only a getter reaches a field that has no metadata, or that a class of .NET declares.
        var hasUnseenField =
            member.IsAutomatic
            || !RuntimeFeature.IsDynamicCodeSupported
            || value.GetType() != shape.Type
            || !Declarations.IsOfApplication(member.Getter?.DeclaringType ?? shape.Type);
        return hasUnseenField && !member.HasConverter ? CompareAnswers(shape.Of(member.Type), member.Get, value, copy, this) : [];
    }

    /// <summary>Finds out what it means that some private fields differ.</summary>
    private Loss[] Explain(Shape shape, List<Member> members, object value, object copy)
    {
        members.RemoveAll(shape.Construction.FreshHashes.Contains);
        if (members.Count == 0 || questionsLeft == 0)
        {
            return [];
        }

        // The twin differs from the copy only in these fields. Its getters may fill caches, and the original stays as it is.
        var twin = Declarations.Clone(copy);
        var intended = members.FindAll(one => shape.IsStamped(one.Field) && one.Role != MemberRole.Hidden);
        members.Except(intended).ToList().ForEach(one => one.Field!.SetValue(twin, one.Field.GetValue(value)));
        var question = Array
            .Find(shape.Public.Questions, one => Array.Exists(CompareAnswers(shape.Of(one.Type), one.Ask, twin, copy, Nested()), IsDamage))
            .Name;
        if (question is null && AreUnequal(shape, twin, copy))
        {
            question = nameof(Equals);
        }

        Loss[] losses = [];
        foreach (var member in members)
        {
            shape.Public.FillCache(member.Field!, twin);
            shape.Public.FillCache(member.Field!, copy);
            if (Array.Find(Nested().CompareMember(shape, member, intended.Contains(member) ? value : twin, copy), IsDamage) is { } left)
            {
                losses = Join(losses, [Describe(shape, member, left, intended.Contains(member) ? null : question)]);
            }
        }

        // A getter that assigns its field may have made the two equal, after it has answered differently.
        return question is not null && losses.Length == 0 ? [Describe(shape, members[0], Loss.OfValue(shape), question)] : losses;
    }

    private static Loss Describe(Shape shape, Member member, Loss found, string? question)
    {
        var field = member.Field!;
        var type = shape.Of(field.FieldType);
        var remedy =
            type.Kind == ShapeKind.Opaque && !Declarations.IsTool(type.Type)
                ? $"keep it in a public auto-property, and {Loss.AddConverter} for {type.Spelling}"
                : $"keep it in a public auto-property, or {Loss.AddConverter} for {shape.Spelling}";

        // If JSON has the member, and the loss is deeper within, then so is the remedy.
        var isWithin = found.Member is not null && member.Property is not null;
        if (question is not null)
        {
            var problem = $"would answer differently, because {Declarations.PathOf(field)}{found.Path} would change";
            return isWithin ? found.In(member) : new(LossKind.Damage, problem, remedy) { Path = $".{question}", Member = member };
        }

        var kind = LossKind.PrivateField;
        if (member.Role == MemberRole.Transient || shape.HasItems || shape.IsRebuilt(field) || shape.IsSetIndirectly(field))
        {
            kind = LossKind.Doubt;
        }
        else if (member.Role == MemberRole.Hidden && field.IsInitOnly && type.Kind == ShapeKind.Leaf)
        {
            kind = LossKind.PrivateValue;
        }

        var ignore = Declarations.IsEvent(field) ? "[field: JsonIgnore]" : "[JsonIgnore]";
        var exemption = member.Property is null ? $". If it holds no data, mark {Declarations.MemberOf(field)} with {ignore}" : "";
        if (!isWithin)
        {
            found = found with { Problem = "would come back with another value", Remedy = remedy + exemption, Member = null, Holders = [] };
        }

        return Within(shape, member, found with { Kind = kind });
    }

    private FieldComparison Nested() => new(skips, questionsLeft - 1);

    /// <summary>An exception is an answer too. A getter that disagrees with itself, because it reads a clock, shows nothing.</summary>
    private Loss[] CompareAnswers(Shape type, Func<object, object?> ask, object value, object copy, FieldComparison comparison)
    {
        var (first, hasThrown) = Answer(value);
        var (other, hasCopyThrown) = Answer(copy);
        var losses = hasThrown == hasCopyThrown ? comparison.Compare(type, first, other) : [Loss.OfValue(type)];
        return
            Array.Exists(losses, IsDamage)
            && Array.Exists(new FieldComparison(skips, 0).Compare(type, first, Answer(value).Value), IsDamage)
            ? []
            : losses;

        (object? Value, bool HasThrown) Answer(object owner)
        {
            try
            {
                var answer = ask(owner);
                return (
                    answer is IEnumerable items && Items.IsQuery(answer) ? items.Cast<object?>().Take(ComputedItemsMax).ToArray() : answer,
                    false
                );
            }
            catch (Exception failure) when (failure is not OutOfMemoryException)
            {
                return (null, true);
            }
        }
    }

    private Loss[] CompareCollections(Shape declared, object value, object copy)
    {
        // A query such as Select makes new items each time, and may not be enumerated twice.
        if (Items.IsQuery(value))
        {
            return [];
        }

        var actual = declared.Of(value.GetType());
        var losses = declared.Kind == ShapeKind.Dictionary ? CompareEntries(declared, value, copy) : CompareItems(declared, value, copy);

        // A list in the place of a set would take duplicates, and a dictionary in the place of a sorted one would not stay sorted.
        var canChange = Declarations.Is(declared.Type, typeof(ICollection<>), typeof(ISet<>), typeof(IDictionary<,>));
        var (comparer, copied) = (Comparers.Of(declared, Items.Unwrap(value)), Comparers.Of(declared, Items.Unwrap(copy)));
        var hasComparer = Comparers.AreAlike(comparer, copied);
        if (Array.Exists(losses, IsDamage) && !IsUnordered(copy) && IsReordered(declared, value, copy))
        {
            // The items differ only because they have changed places, so no remedy for an item would help.
            var remedy = hasComparer ? $"{Loss.AddConverter} for {declared.Spelling}" : KeepComparer;
            return [new(LossKind.Damage, "would come back in another order", remedy)];
        }

        if (!hasComparer)
        {
            var remedy = comparer?.GetType() == copied?.GetType() ? KeepSettings : KeepComparer;
            losses = Join(losses, [new(LossKind.Comparer, "would come back with another comparer", remedy)]);
        }
        else if (!Comparers.AreEqual(comparer, copied))
        {
            losses = Join(
                losses,
                [new(LossKind.Doubt, "would come back with a comparer that has other values, or too many to check", KeepSettings)]
            );
        }
        else if (canChange && actual.ComparerProperty?.PropertyType != declared.Of(copy.GetType()).ComparerProperty?.PropertyType)
        {
            losses = Join(losses, [Loss.OfSubclass(actual.Type, declared) with { Kind = LossKind.Comparer }]);
        }

        if (actual.Type == copy.GetType())
        {
            return Join(losses, CompareOwnFields(actual, value, copy));
        }

        // Only a cast would show the loss, so it may be harmless.
        const string Move = "move it to a class that has the collection";
        return Join(
            losses,
            [.. actual.OwnValues.Select(static own => new Loss(LossKind.Doubt, "is not among the items of its collection", Move).In(own))]
        );
    }

    private static bool IsUnordered(object items) => items.GetType().Name is "ImmutableHashSet`1" or "ConcurrentBag`1";

    private static bool IsReordered(Shape shape, object value, object copy)
    {
        var (items, copies) = (TextsOf(value), TextsOf(copy));
        return !items.SequenceEqual(copies) && items.Order(StringComparer.Ordinal).SequenceEqual(copies.Order(StringComparer.Ordinal));

        string?[] TextsOf(object all) =>
            shape.Key is null ? [.. ((IEnumerable)all).Cast<object?>().Select(one => shape.Item.TextOf(one))] : [];
    }

    /// <summary>The JSON of a collection class has only its items. The private fields that hold those are not compared again.</summary>
    private Loss[] CompareOwnFields(Shape shape, object value, object copy)
    {
        var own = Array.FindAll(shape.Members, one => IsPublic(one.Field!) || shape.Of(one.Type).Kind == ShapeKind.Leaf);
        var losses =
            own.Length == 0
                ? []
                : CompareFields(shape, Array.ConvertAll(own, static one => one with { IsAutomatic = IsPublic(one.Field!) }), value, copy);
        return Array.ConvertAll(losses, static loss =>
            loss with
            {
                Problem = "is not among the items of its collection",
                Remedy = "move it to a class that has the collection",
            }
        );

        static bool IsPublic(FieldInfo field) => field.IsPublic || Declarations.IsBacking(field);
    }

    private Loss[] CompareItems(Shape shape, object value, object copy)
    {
        var items = Read(value);
        var copies = Read(copy);
        if (items.Length != copies.Length)
        {
            return [Loss.OfValue(shape)];
        }

        Loss[] losses = [];
        for (var i = 0; i < items.Length; i++)
        {
            losses = Join(losses, Compare(shape.Item, items[i], copies[i]));
        }

        return In("[]", losses);

        object?[] Read(object collection)
        {
            var all = ((IEnumerable)collection).Cast<object?>();
            return [.. IsUnordered(copy) ? all.OrderBy(one => shape.Item.TextOf(one), StringComparer.Ordinal) : all];
        }
    }

    private Loss[] CompareEntries(Shape shape, object value, object copy)
    {
        if (Items.Count(value) != Items.Count(copy))
        {
            return [Loss.OfValue(shape)];
        }

        Loss[] losses = [];
        foreach (var (entry, other) in Items.EntriesOf(value).Zip(Items.EntriesOf(copy)))
        {
            // Some dictionaries come back in another order, and some keys are equal only to themselves.
            var found =
                !entry.Key.Equals(other.Key) && copy is IDictionary lookup && lookup.Contains(entry.Key)
                    ? Compare(shape.Item, entry.Value, lookup[entry.Key])
                    : Join(Compare(shape.Key!, entry.Key, other.Key), Compare(shape.Item, entry.Value, other.Value));
            losses = Join(losses, found);
        }

        return In("[]", losses);
    }
}
