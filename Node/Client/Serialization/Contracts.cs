using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Wetware.Client.Serialization;

/// <summary>The options with which messages and states are written whole. Safe for concurrent use.</summary>
internal sealed class Contracts
{
    /// <summary>The deepest nesting of a state. It leaves room on a stack of 1 MiB.</summary>
    public const int StateDepthMax = 512;

    private readonly IJsonTypeInfoResolver _types;

    /// <param name="settings">The application's settings.</param>
    /// <param name="types">Makes the contracts.</param>
    /// <param name="validate">Adds the rules for the JSON of messages.</param>
    public Contracts(JsonSerializerOptions settings, IJsonTypeInfoResolver types, Action<JsonTypeInfo> validate)
    {
        _types = types;
        var plain = new JsonSerializerOptions(settings) { TypeInfoResolver = types.WithAddedModifier(static _ => { }) };
        plain.NumberHandling |= JsonNumberHandling.AllowNamedFloatingPointLiterals;
        plain.MakeReadOnly();
        Shapes = new(plain);
        Messages = new(plain)
        {
            AllowOutOfOrderMetadataProperties = true,
            TypeInfoResolver = types.WithAddedModifier(validate).WithAddedModifier(type => Modify(type, isState: false)),
        };
        Messages.MakeReadOnly();
        ExactMessages = new(Messages)
        {
            NumberHandling = settings.NumberHandling,
            UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        };
        ExactMessages.MakeReadOnly();
    }

    public Shapes Shapes { get; }

    public JsonSerializerOptions Messages { get; }

    /// <summary>
    /// For the usual message, which has no unknown member and no NaN. It needs no search for a rename, and its numbers take the fast path.
    /// </summary>
    public JsonSerializerOptions ExactMessages { get; }

    /// <summary>For a state without shared references.</summary>
    public JsonSerializerOptions Trees => field ??= ForStates(null);

    /// <summary>For a state with shared references.</summary>
    public JsonSerializerOptions Graphs => field ??= ForStates(ReferenceHandler.Preserve);

    /// <summary>Refuses an object of an unlisted subclass, which would be written as its base. A proxy stands for its base.</summary>
    private static void RefuseSubclasses(JsonTypeInfo type, Shape shape)
    {
        var own = type.OnSerializing;
        type.OnSerializing = value =>
        {
            if (value.GetType() != shape.Type && !value.GetType().Assembly.IsDynamic)
            {
                throw new LossException(Loss.OfSubclass(value.GetType(), shape));
            }

            own?.Invoke(value);
        };
    }

    private void Modify(JsonTypeInfo type, bool isState)
    {
        if (Nullable.GetUnderlyingType(type.Type) is not null)
        {
            return;
        }

        var shape = Shapes.Of(type.Type);
        new ContractModifier(type, shape, isState).Apply();
        if (shape is { Kind: ShapeKind.Object, Type.IsSealed: false, Info.PolymorphismOptions: null })
        {
            RefuseSubclasses(type, shape);
        }
    }

    private JsonSerializerOptions ForStates(ReferenceHandler? references)
    {
        var options = new JsonSerializerOptions(Shapes.Options)
        {
            TypeInfoResolver = _types.WithAddedModifier(type => Modify(type, isState: true)),
            Converters = { new SurrogateConverter() },
            ReferenceHandler = references,
            MaxDepth = StateDepthMax,
            DictionaryKeyPolicy = null,
            RespectNullableAnnotations = false,
            RespectRequiredConstructorParameters = false,
            UnmappedMemberHandling = JsonUnmappedMemberHandling.Skip,
        };
        options.MakeReadOnly();
        return options;
    }
}
