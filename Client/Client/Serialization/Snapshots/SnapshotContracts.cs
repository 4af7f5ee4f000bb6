using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Wetware.Client.Serialization.Code;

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
internal sealed class SnapshotContracts(Shapes shapes, IJsonTypeInfoResolver types)
{
    /// <summary>The deepest nesting of a state. It leaves room on a stack of 1 MiB.</summary>
    public const int DepthMax = 512;

    public const string FieldSuffix = ":field";

    private readonly Conversions _conversions = new(keepsIdentity: true);

    public Shapes Shapes => shapes;

    /// <summary>For a state without shared references.</summary>
    public JsonSerializerOptions Trees => field ??= OptionsWith(null);

    /// <summary>For a state with shared references.</summary>
    public JsonSerializerOptions Graphs => field ??= OptionsWith(ReferenceHandler.Preserve);

    /// <summary>
    /// The names and types that decide how a snapshot is read. A subclass counts if it is not stored under the name of its class, because
    /// an older snapshot may have it under that.
    /// </summary>
    public static IEnumerable<(string, Type)> SchemaOf(Shape shape) =>
        [
            .. shape.Stored.Select(static one => (one.StoredName, one.StoredType)),
            .. shape.Shadowed.Select(static one => (one.StoredName + FieldSuffix, one.Field!.FieldType)),
            .. from one in shape.Derived
            where one.TypeDiscriminator is string name && name != one.DerivedType.Name
            select ($"{one.TypeDiscriminator}", one.DerivedType),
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

        options.MakeReadOnly();
        return options;
    }

    private void Modify(JsonTypeInfo type)
    {
        ContractEditor.KeepOrder(type);
        if (type.Kind == JsonTypeInfoKind.Union && shapes.Of(type.Type) is { IsUnion: true, IsReadable: true } union)
        {
            type.TypeClassifier = union.Cases.ClassifyStored;
        }

        if (Nullable.GetUnderlyingType(type.Type) is not null || shapes.Of(type.Type) is not { Kind: ShapeKind.Object } shape)
        {
            return;
        }

        // System.Text.Json takes no ids within arguments, and a cycle refers to an object before its constructor could run.
        var hasIdsWithin = type.Options.ReferenceHandler is not null && shape.SnapshotParts().Any(CanHaveIds);
        if (!shape.IsApplicationObject)
        {
            if (hasIdsWithin)
            {
                ContractEditor.SetFieldsOfTuple(type);
            }

            return;
        }

        shape.Subclasses.AddTo(type, isClosed: false);
        if (!type.Type.IsSealed)
        {
            type.OnSerializing = (value => RefuseUnlisted(value, shape)) + type.OnSerializing;
        }

        if (!type.Type.IsAbstract)
        {
            ModifyMembers(type, shape, hasIdsWithin);
        }
    }

    private static bool CanHaveIds(Shape shape) => shape.Kind != ShapeKind.Leaf || shape.SnapshotParts().Any(CanHaveIds);

    /// <summary>Refuses an object that would be stored as its base class. A proxy stands for its base.</summary>
    private static void RefuseUnlisted(object value, Shape shape)
    {
        if (value.GetType() != shape.Type && !value.GetType().Assembly.IsDynamic)
        {
            throw new LossException(Loss.OfSubclass(value.GetType(), shape));
        }
    }

    private void ModifyMembers(JsonTypeInfo type, Shape shape, bool hasIdsWithin)
    {
        // A hand-written constructor may change or refuse a value that a state has reached later.
        var restored = shape.Loaded;
        var construction = shape.Construction;
        var hasOtherFields = shape.HasFieldsBeside(restored);
        var isHandWritten = Array.Exists(construction.Arguments, one =>
            !one.Property!.AssociatedParameter!.IsMemberInitializer
            && (one.Setter is not { IsPublic: true } || construction.MayChange(one) || construction.MayInterfere(one))
        );
        var bypasses =
            hasIdsWithin
            || Array.Exists(construction.Arguments, one => !one.HasConverter && Items.StoredSurrogateOf(shape.Of(one.Type)) is not null)
            || (!hasOtherFields && (isHandWritten || construction.OverwritesInitialValue()));
        construction.ApplyTo(type, restored, bypasses);

        var editor = new ContractEditor(
            type,
            shape,
            hasOtherFields,
            type.Options.ReferenceHandler is null ? Conversions.Separate : _conversions
        );

        foreach (var computed in shape.Members.Except(shape.Stored).Select(editor.Find).OfType<JsonPropertyInfo>())
        {
            type.Properties.Remove(computed);
        }

        foreach (var member in shape.Stored)
        {
            var property = Store(editor, shape, member);
            if (!restored.Contains(member))
            {
                // Each reader computes this hash code for itself.
                property.Set = null;
                if (HashFields.LazyOf(shape.Type).Contains(member.Field))
                {
                    property.ShouldSerialize = static (_, _) => false;
                }
            }
            else if (shape.Shadowed.Contains(member))
            {
                Shadow(editor, shape, member, property);
            }
            else if (member is { Role: MemberRole.Settable, Field: null } && MethodEffects.FieldReturnedBy(member.Getter) is { } returned)
            {
                AssignIfRefused(property, returned);
            }
        }

        shape.StructDefaults.ApplyTo(type);
    }

    private static JsonPropertyInfo Store(ContractEditor editor, Shape shape, Member member)
    {
        var property = editor.Find(member);
        var isArgument = editor.IsArgument(member);
        var written = (member.HasConverter ? null : Items.StoredSurrogateOf(shape.Of(member.StoredType))) ?? member.StoredType;
        var isReplaced = property is null || (!isArgument && written != property.PropertyType);
        if (isReplaced)
        {
            property = editor.Replace(property, written, member.Name);
        }

        property!.Name = member.StoredName;
        if (isReplaced || !member.IsAutomatic || member.Role == MemberRole.Backed)
        {
            property.Get = member.GetStored;
        }

        if (property.IsExtensionData)
        {
            return property;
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

        if (!isArgument)
        {
            property.ObjectCreationHandling = JsonObjectCreationHandling.Replace;
            editor.AddSetter(member, property);
        }

        editor.AddComparerName(member, member.StoredName);
        return property;
    }

    private static void Shadow(ContractEditor editor, Shape shape, Member member, JsonPropertyInfo shown)
    {
        var field = member.Field!;
        if (!member.IsAutomatic)
        {
            AssignIfRefused(shown, field);
        }

        var own = new Member(member.StoredName + FieldSuffix, member.SourceName, field.FieldType, MemberRole.Hidden) { Field = field };
        var property = editor.Replace(null, Items.StoredSurrogateOf(shape.Of(field.FieldType)) ?? field.FieldType, own.Name);
        property.Order = int.MaxValue - 1;
        property.Get = field.GetValue;
        property.ObjectCreationHandling = JsonObjectCreationHandling.Replace;
        editor.AlwaysWrite(property);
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
