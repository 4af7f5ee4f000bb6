using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Wetware.Client.Serialization.Snapshots;

/// <summary>
/// The options for snapshots. These have the private fields too, no computed properties, and no rule that a value could break. Safe for
/// concurrent use.
/// </summary>
/// <remarks>
/// A hand-written property is stored as its getter shows it, so that its setter runs when it is loaded. Its field is stored too, and is set
/// last. So <c>Card { get =&gt; Mask(_card); set =&gt; _card = value; }</c> has <c>"Card": "**34", "Card:field": "1234"</c>.
/// </remarks>
/// <param name="shapes">The types, under the application's settings.</param>
/// <param name="types">Makes the contracts.</param>
/// <param name="isClosed">Whether they know only the listed subclasses.</param>
internal sealed class SnapshotContracts(Shapes shapes, IJsonTypeInfoResolver types, bool isClosed = false)
{
    /// <summary>The deepest nesting of a state. It leaves room on a stack of 1 MiB.</summary>
    public const int DepthMax = 512;

    public const string FieldSuffix = ":field";

    private readonly Conversions _conversions = new(keepsIdentity: true);
    private SharedArrays? _arrays;

    public Shapes Shapes => shapes;

    /// <summary>Those that save a state. From cluster level 11 on, an unlisted subclass is only read.</summary>
    public SnapshotContracts Writing => field ??= shapes.IsLevel10 ? this : new(shapes, types, isClosed: true);

    /// <summary>For a state without shared references.</summary>
    public JsonSerializerOptions Trees => field ??= OptionsWith(null);

    /// <summary>For a state with shared references.</summary>
    public JsonSerializerOptions Graphs => field ??= OptionsWith(ReferenceHandler.Preserve);

    /// <summary>For a state with shared arrays, between <see cref="SharedArrays.Enter"/> and the end of that scope.</summary>
    public JsonSerializerOptions GraphsWithArrays => field ??= OptionsWith(Arrays.References);

    public SharedArrays Arrays => LazyInitializer.EnsureInitialized(ref _arrays, () => new(shapes, Trees));

    /// <summary>
    /// The names and types that decide how a snapshot is read. A subclass counts if it is not stored under the name of its class, because
    /// an older snapshot may have it under that. So do a comparer and a key's own equality, which may merge stored items.
    /// </summary>
    public static IEnumerable<(string, Type)> SchemaOf(Shape shape) =>
        [
            .. shape.Stored.Select(static one => (one.Name, one.StoredType)),
            .. shape.Behavior.Shadowed.Select(static one => (one.Name + FieldSuffix, one.Field!.FieldType)),
            .. from one in shape.Derived
            where one.TypeDiscriminator is string name && name != one.DerivedType.Name
            select ($"{one.TypeDiscriminator}", one.DerivedType),
            .. from one in Comparers.InitialOf(shape)
            select ($"{one.Member.Name}{Comparers.Suffix} {Comparers.NameOf(one.Comparer)}", one.Comparer.GetType()),
            .. from key in (Shape[])(!shape.IsLevel10 && Narrowing.Merges(shape) ? [shape.Key ?? shape.Item] : [])
            where key.IsApplicationObject && Declarations.HashCodeOf(key.Type) is not null
            select (nameof(Equals), key.Type),
        ];

    private JsonSerializerOptions OptionsWith(ReferenceHandler? references)
    {
        var options = new JsonSerializerOptions(shapes.Options)
        {
            TypeInfoResolver = types.WithAddedModifier(Modify),
            Converters = { new SurrogateConverter() },
            ReferenceHandler = references,
            MaxDepth = DepthMax,
            DictionaryKeyPolicy = null,
            RespectNullableAnnotations = false,
            RespectRequiredConstructorParameters = false,
            UnmappedMemberHandling = JsonUnmappedMemberHandling.Skip,
        };
        if (references is not null)
        {
            options.Converters.Insert(0, new WithoutIds(shapes.Registered, Trees));
        }

        if (references is not null && references != ReferenceHandler.Preserve)
        {
            options.Converters.Insert(0, Arrays);
        }

        options.MakeReadOnly();
        return options;
    }

    private void Modify(JsonTypeInfo type)
    {
        ContractEditor.KeepOrder(type);
        ContractEditor.ReadQuotedNumbers(type, shapes);
        if (type.Kind == JsonTypeInfoKind.Union && shapes.Of(type.Type) is { IsUnion: true, IsReadable: true } union)
        {
            type.TypeClassifier = union.Cases.ClassifyStored;
        }

        if (type.Kind is JsonTypeInfoKind.Enumerable or JsonTypeInfoKind.Dictionary)
        {
            Narrowing.CountItems(type, shapes.Of(type.Type));
        }

        if (Nullable.GetUnderlyingType(type.Type) is not null || shapes.Of(type.Type) is not { Kind: ShapeKind.Object } shape)
        {
            return;
        }

        if (!shape.IsApplicationObject)
        {
            // System.Text.Json takes no ids within arguments.
            if (type.Options.ReferenceHandler is not null && shape.CanHaveIdsWithin)
            {
                ContractEditor.SetFieldsOfTuple(type);
            }

            return;
        }

        shape.Subclasses.AddTo(type, isClosed);
        if (!type.Type.IsSealed)
        {
            type.OnSerializing = (value => RefuseUnlisted(value, shape)) + type.OnSerializing;
        }

        if (!type.Type.IsAbstract)
        {
            ModifyMembers(type, shape);
        }
    }

    /// <summary>Refuses an object that would be stored as its base class. A proxy stands for its base.</summary>
    private void RefuseUnlisted(object value, Shape shape)
    {
        var actual = value.GetType();
        if (actual != shape.Type && !(actual.Assembly.IsDynamic && (!isClosed || actual.BaseType == shape.Type)))
        {
            throw new LossException(Loss.OfSubclass(actual, shape));
        }
    }

    private void ModifyMembers(JsonTypeInfo type, Shape shape)
    {
        var reader = new ObjectReader(type, shape, isState: true);
        var conversions = type.Options.ReferenceHandler is null ? Conversions.Separate : _conversions;
        var editor = new ContractEditor(type, shape, mayBeObserved: shape.HasFieldsBeside(shape.Stored), conversions);
        foreach (var computed in shape.Members.Except(shape.Stored).Select(editor.Find).OfType<JsonPropertyInfo>())
        {
            type.Properties.Remove(computed);
        }

        foreach (var member in shape.Stored)
        {
            var property = Store(editor, shape, member);
            if (member is { Role: MemberRole.Settable, IsAutomatic: false } && shape.Behavior.FieldBehind(member) is { } field)
            {
                AssignIfRefused(property, field);
            }

            if (shape.Behavior.Shadowed.Contains(member))
            {
                Shadow(editor, shape, member);
            }
        }

        reader.Complete();
        if (!shapes.IsLevel10)
        {
            StoredViews.Require(type, shape);
        }

        // The rule for types has not seen an unlisted subclass. A copy in this process cannot show that a hash code is wrong in the next.
        if (Array.Find(shape.Stored, static one => one.Role == MemberRole.Hidden) is { } hidden && Declarations.HasOwnHashCode(shape.Type))
        {
            var loss = new Loss(
                $"would not arrive whole, because {shape.Name}.{hidden.SourceName} is unmarked",
                "mark it with [JsonInclude] or [JsonIgnore]"
            );
            type.OnSerializing = _ => throw new LossException(loss);
            type.OnDeserialized = _ => throw new JsonException($"{loss.In("the state")}");
        }
    }

    private static JsonPropertyInfo Store(ContractEditor editor, Shape shape, Member member)
    {
        var property = editor.Find(member);

        var written = (member.HasConverter ? null : Items.StoredSurrogateOf(shape.Of(member.StoredType))) ?? member.StoredType;
        var isReplaced = written != property?.PropertyType;
        if (isReplaced)
        {
            property = editor.Replace(property, written, member.Name);
        }

        if (isReplaced || !member.IsAutomatic || member.Role == MemberRole.Backed)
        {
            property!.Get = member.GetStored;
        }

        if (property!.IsExtensionData)
        {
            return property;
        }

        if (property.Options.Converters is [SharedArrays, ..] && written.IsArray)
        {
            // System.Text.Json allows it only with its own converters.
            property.NumberHandling = null;
        }

        property.IsRequired = false;
        editor.AlwaysWrite(property);
        if (member.Role == MemberRole.Filled)
        {
            property.ShouldSerialize = (owner, _) => member.GetKept(owner) is not null;
        }

        if (!member.IsAutomatic && member.Role is MemberRole.Settable or MemberRole.Filled)
        {
            ContractEditor.OmitIfThrows(property);
        }

        property.ObjectCreationHandling = JsonObjectCreationHandling.Replace;
        editor.AddSetter(member, property, mayPopulate: true);
        editor.AddComparerName(member);
        return property;
    }

    private static void Shadow(ContractEditor editor, Shape shape, Member member)
    {
        var field = member.Field!;
        var own = new Member(member.Name + FieldSuffix, member.SourceName, field.FieldType, MemberRole.Hidden) { Field = field };
        var property = editor.Replace(null, Items.StoredSurrogateOf(shape.Of(field.FieldType)) ?? field.FieldType, own.Name);
        property.Order = int.MaxValue - 1;
        property.Get = field.GetValue;
        property.ObjectCreationHandling = JsonObjectCreationHandling.Replace;
        property.ShouldSerialize = (owner, _) => shape.Behavior.StoresField(member, owner);
        editor.AddSetter(own, property);
    }

    /// <summary>A setter may refuse what its getter shows. The value then goes into the property's field, whatever its name.</summary>
    private static void AssignIfRefused(JsonPropertyInfo property, FieldInfo field)
    {
        if (property.Set is { } set && field.FieldType.IsAssignableFrom(property.PropertyType))
        {
            property.Set = (owner, value) => SetOrAssign(set, field, owner, value);
        }
    }

    private static void SetOrAssign(Action<object, object?> set, FieldInfo field, object owner, object? value)
    {
        try
        {
            set(owner, value);
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            field.SetValue(owner, value);
        }
    }
}
