using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Wetware.Client.Serialization.Rule;

namespace Wetware.Client.Serialization.Messages;

/// <summary>
/// The options for messages, commands, queries and replies. These have the members that System.Text.Json writes by default, so other
/// programs can read them. Each contract is changed so that it reads all that it has written. Safe for concurrent use.
/// </summary>
internal sealed class MessageContracts
{
    private readonly IJsonTypeInfoResolver _types;
    private readonly ContractUse _use;

    /// <param name="shapes">The types, under the application's settings.</param>
    /// <param name="types">Makes the contracts.</param>
    /// <param name="numbers">How the application handles numbers.</param>
    /// <param name="use">What they are for.</param>
    public MessageContracts(Shapes shapes, IJsonTypeInfoResolver types, JsonNumberHandling numbers, ContractUse use)
    {
        _use = use;
        Shapes = shapes;
        _types = types;
        Usual = OptionsWith(isTolerant: false);
        Exact = new(Usual) { NumberHandling = numbers, UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow };
        Exact.MakeReadOnly();
    }

    public Shapes Shapes { get; }

    /// <summary>For most messages, which have no unknown member and no NaN. Their numbers take the fast path.</summary>
    public JsonSerializerOptions Exact { get; }

    /// <summary>Also writes NaN.</summary>
    public JsonSerializerOptions Usual { get; }

    /// <summary>Also skips unknown members, getters that throw, and wrong values for constants.</summary>
    public JsonSerializerOptions Tolerant => field ??= OptionsWith(isTolerant: true);

    private JsonSerializerOptions OptionsWith(bool isTolerant)
    {
        var options = new JsonSerializerOptions(Shapes.Options)
        {
            AllowOutOfOrderMetadataProperties = true,
            TypeInfoResolver = _types.WithAddedModifier(type => Modify(type, isTolerant)),
        };
        if (_use == ContractUse.Write && !Shapes.Registered.Converts(typeof(JsonElement)))
        {
            options.Converters.Add(new WriteGuards.OptionalElement());
        }

        options.MakeReadOnly();
        return options;
    }

    private void Modify(JsonTypeInfo type, bool isTolerant)
    {
        ContractEditor.KeepOrder(type);
        ContractEditor.ReadQuotedNumbers(type, Shapes);
        if (Nullable.GetUnderlyingType(type.Type) is not null)
        {
            return;
        }

        var shape = Shapes.Of(type.Type);
        if (type.Kind == JsonTypeInfoKind.Union && shape.Info?.TypeClassifier is { } classifier)
        {
            // The structural classifier refuses a polymorphic case, so it is made from the unchanged contracts.
            type.TypeClassifier = classifier;
        }

        if (_use == ContractUse.Write)
        {
            WriteGuards.RequireType(type, shape);
        }
        else if (_use == ContractUse.Read)
        {
            Narrowing.CountItems(type, shape);
        }

        if (shape.IsApplicationObject)
        {
            shape.Subclasses.AddTo(type, isClosed: _use == ContractUse.Write);
            if (!type.Type.IsAbstract)
            {
                ModifyMembers(type, shape, isTolerant);
            }
        }
        else if (shape.Kind == ShapeKind.Object && _use == ContractUse.Write)
        {
            Array.ForEach(shape.Sent, part => WriteGuards.RequireComparers(type, shape, part));
        }
    }

    private void ModifyMembers(JsonTypeInfo type, Shape shape, bool isTolerant)
    {
        var reader = shape.Behavior.RestoresArguments()
            ? new ObjectReader(type, shape, isState: false, mayFail: _use == ContractUse.Read && !isTolerant)
            : null;
        var isGuarded = _use == ContractUse.Write && !isTolerant;
        if (isGuarded)
        {
            WriteGuards.RequireConstructor(type, shape);
        }

        var mayBeObserved = shape.Members.Length > shape.Sent.Length || shape.HasFieldsBeside(shape.Sent);
        var editor = new ContractEditor(type, shape, mayBeObserved, Conversions.Separate);
        foreach (var member in shape.Members.Where(one => one.Property is { IsExtensionData: false } && !IsOneWay(one)))
        {
            var property = editor.Find(member)!;
            if (shape.Sent.Contains(member))
            {
                // A blank object has no initial collection for an argument to adopt, so the typed setter can stay.
                var isSet =
                    reader is { IsBlank: true } && member is { IsAutomatic: true, Property.AssociatedParameter.IsMemberInitializer: false };
                property = Restore(editor, shape, member, property, isTolerant, isSet);
                if (_use == ContractUse.Write)
                {
                    WriteGuards.RequireComparers(type, shape, member);
                }

                if (isGuarded && member.HasOwnGetter && TypeReview.IsGuarded(shape, member))
                {
                    WriteGuards.RequireField(property, shape, member);
                }
            }

            if (_use == ContractUse.Read && MayBeOmitted(property))
            {
                // Otherwise "required" would refuse what this very type has written.
                property.IsRequired = false;
            }

            if (isTolerant && !member.IsAutomatic)
            {
                ContractEditor.OmitIfThrows(property);
            }
        }

        // Without such a member, the exact reader fails. The tolerant one then looks whether a getter has its data.
        foreach (var (_, shown) in _use == ContractUse.Write || isTolerant ? [] : shape.Behavior.Views)
        {
            var property = editor.Find(shown)!;
            property.Set ??= static (_, _) => { };
            property.IsRequired = true;
        }

        if (_use == ContractUse.Write && shape.ExtensionData is { IsOneWay: false } data)
        {
            WriteGuards.RequireOwnKeys(type, shape, data);
        }

        reader?.Complete();
        if (_use == ContractUse.Read)
        {
            StoredViews.Require(type, shape);
        }

        // The start has not checked an unlisted subclass, which release 0.9 has sent. Without a constructor, its fields would be null.
        if (_use == ContractUse.Read && shape.Construction.IsBlankClass && new FieldRule(shape).Findings is [_, ..] findings)
        {
            type.CreateObject = () => throw new JsonException($"a {shape.Spelling} would not arrive whole: {string.Join(". ", findings)}");
        }
    }

    private bool IsOneWay(Member member) => _use == ContractUse.Level10 ? member.WasOneWay : member.IsOneWay;

    private static bool MayBeOmitted(JsonPropertyInfo property) =>
        (property.ShouldSerialize is not null ? JsonIgnoreCondition.WhenWritingDefault : property.Options.DefaultIgnoreCondition) switch
        {
            JsonIgnoreCondition.WhenWritingNull => property.IsGetNullable,
            JsonIgnoreCondition.WhenWritingDefault => property.IsGetNullable || property.PropertyType.IsValueType,
            _ => false,
        };

    private static Type? SurrogateOf(Shape shape, Member member) => member.HasConverter ? null : Items.SurrogateOf(shape.Of(member.Type));

    private JsonPropertyInfo Restore(
        ContractEditor editor,
        Shape shape,
        Member member,
        JsonPropertyInfo property,
        bool isTolerant,
        bool isSet
    )
    {
        var isArgument = editor.IsArgument(member);
        if (!isArgument && SurrogateOf(shape, member) is { } surrogate)
        {
            property = editor.Replace(property, surrogate, member.Name);
            property.Get = member.Get;
            isSet = false;
        }

        if (_use != ContractUse.Read && (property.ShouldSerialize is not null || MayBeOmitted(property)))
        {
            // A zero that is left out would be read as the initial value.
            var (should, none) = (property.ShouldSerialize, Declarations.DefaultOf(member.Type));
            property.ShouldSerialize = (owner, value) =>
                (should?.Invoke(owner, value) ?? !Equals(value, none)) || shape.Behavior.HasInitial(member, owner);
        }

        if (!isArgument && !isSet)
        {
            editor.AddSetter(member, property, mayPopulate: _use != ContractUse.Write);
        }

        if (shape.SkipsUnknownMembers)
        {
            editor.AddComparerName(member);
        }

        if (property.Set is { } set && (member.Role == MemberRole.Filled || shape.Behavior.IsFixed(member)))
        {
            return ReadIfValid(editor, property, set, isTolerant && RuntimeFeature.IsDynamicCodeSupported);
        }

        if (_use == ContractUse.Read && member.Role == MemberRole.Backed && !property.IsGetNullable)
        {
            // A member without a setter says only in its getter that it takes no null.
            property.IsSetNullable = false;
        }

        return property;
    }

    /// <summary>Ignores null and values of another type, which another program may send for a member that it cannot change.</summary>
    private static JsonPropertyInfo ReadIfValid(
        ContractEditor editor,
        JsonPropertyInfo property,
        Action<object, object?> set,
        bool skipsErrors
    )
    {
        if (skipsErrors && property is { CustomConverter: null, NumberHandling: null })
        {
            var typed = property;
            property = editor.Replace(typed, typeof(object), typed.Name);
            property.Get = typed.Get;
            property.ShouldSerialize = typed.ShouldSerialize;
            property.CustomConverter = new NullIfInvalid(typed.PropertyType);
        }

        property.Set = (owner, value) =>
        {
            if (value is not null)
            {
                set(owner, value);
            }
        };
        return property;
    }

    private sealed class NullIfInvalid(Type type) : JsonConverter<object>
    {
        public override object? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            var json = JsonElement.ParseValue(ref reader);
            return Declarations.Try(() => json.Deserialize(options.GetTypeInfo(type)));
        }

        public override void Write(Utf8JsonWriter writer, object value, JsonSerializerOptions options) =>
            JsonSerializer.Serialize(writer, value, options.GetTypeInfo(type));
    }
}
