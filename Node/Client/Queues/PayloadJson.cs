using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Wetware.Client.Serialization;

namespace Wetware.Client;

/// <summary>The JSON settings for an application's declared queues and state machines. Safe for concurrent use.</summary>
internal sealed class PayloadJson
{
    private const string Reflects = "It is used only if the application has left reflection on.";

    private readonly JsonSerializerOptions _options;
    private readonly ConcurrentDictionary<Type, MessageJson> _messages = new();

    /// <summary>Takes the application's options as they are.</summary>
    public PayloadJson(JsonSerializerOptions options)
    {
        _options = new(options);
        _options.TypeInfoResolver ??= DefaultTypes();
        _options.MakeReadOnly();
    }

    /// <summary>The default settings. They find types by reflection, unless the application has disabled reflection for JSON.</summary>
    public static PayloadJson Default { get; } = Strict(new(), DefaultTypes());

    /// <summary>The contracts that keep values whole; null with the application's own options.</summary>
    public Contracts? Whole { get; private init; }

    /// <summary>
    /// These settings with <see cref="Whole"/> contracts. A machine that has run with the default JSON needs those for its log and its
    /// snapshots, also after the application has got options of its own.
    /// </summary>
    public PayloadJson Lossless => Whole is null ? field ??= AddWholeContracts() : this;

    /// <summary>Reads and writes like <see cref="Default"/>, but with the types and the further settings of a context.</summary>
    public static PayloadJson Of(JsonSerializerContext context) => Strict(new(context.Options), context);

    /// <summary>
    /// Returns the contract of the application's own options, or else that of release 0.7. Old logs and snapshots are read with it, so it
    /// must never change.
    /// </summary>
    /// <exception cref="InvalidOperationException">The type is unknown.</exception>
    public JsonTypeInfo<T> TypeOf<T>() =>
        _options.TryGetTypeInfo(typeof(T), out var type)
            ? (JsonTypeInfo<T>)type
            : throw new InvalidOperationException(
                $"there is no JSON for {typeof(T)}; list it with [JsonSerializable] in a JsonSerializerContext, and pass that to UseJson"
            );

    /// <inheritdoc cref="TypeOf" path="/exception"/>
    public MachineContract<TCommand, TQuery, TReply> ContractOf<TCommand, TQuery, TReply>(string name) =>
        new(
            name,
            SerializerOf<TCommand>(isCall: true),
            SerializerOf<TQuery>(isCall: true),
            SerializerOf<TReply>(isCall: true, allowsNull: true)
        );

    /// <inheritdoc cref="TypeOf" path="/exception"/>
    public JsonPayloadSerializer<T> SerializerOf<T>(bool isCall = false, bool allowsNull = false, Action<JsonException>? onRename = null)
    {
        var earlier = TypeOf<T>();
        var whole = MessagesOf(typeof(T));
        return new((JsonTypeInfo<T>?)whole?.Info ?? earlier)
        {
            AllowsNull = allowsNull,
            IsCall = isCall,
            Whole = whole,
            OnRename = onRename,
        };
    }

    public MessageJson? MessagesOf(Type type) =>
        Whole is null ? null : _messages.GetOrAdd(type, static (type, whole) => new(whole, type), Whole);

    /// <inheritdoc cref="TypeReview.FindRisks"/>
    public IEnumerable<string> FindRisks(Type type, bool isState = false)
    {
        if (Whole?.Shapes.Of(type) is not { } shape)
        {
            return [];
        }

        // Gaps between the numbers of an enum show that they are explicit.
        var unnamed =
            from one in isState ? [] : new MessageEnums(shape).Unnamed
            where !EnumNames.Describe(one).Contains('=', StringComparison.Ordinal)
            select $"{one.Name} has too many names to send, so a new member would change the later ones; add JsonStringEnumConverter";
        return TypeReview.FindRisks(shape, isState).Concat(unnamed);
    }

    private PayloadJson AddWholeContracts()
    {
        var options = new JsonSerializerOptions(_options)
        {
            PropertyNameCaseInsensitive = true,
            IncludeFields = true,
            UnmappedMemberHandling = JsonUnmappedMemberHandling.Skip,
        };
        return new(_options)
        {
            Whole = new(options, JsonTypeInfoResolver.Combine(_options.TypeInfoResolver, DefaultTypes()), static _ => { }),
        };
    }

    /// <summary>
    /// Sets options that avoid silent data loss. With the defaults of System.Text.Json, a name in different casing, a public field or a
    /// missing property would silently give an object with nulls or without data.
    /// </summary>
    private static PayloadJson Strict(JsonSerializerOptions options, IJsonTypeInfoResolver types)
    {
        options.PropertyNameCaseInsensitive = true;
        options.RespectNullableAnnotations = true;
        options.IncludeFields = true;
        options.TypeInfoResolver = types.WithAddedModifier(FillCollections).WithAddedModifier(RequireReferences);

        // A context seldom lists subclasses and the types of private fields. Reflection adds them, unless the application has disabled it.
        return new(options) { Whole = new(options, JsonTypeInfoResolver.Combine(types, DefaultTypes()), RequireReferences) };
    }

    /// <summary>
    /// Refuses JSON that omits a constructor parameter of a non-nullable reference type. <c>RespectRequiredConstructorParameters</c> would
    /// do that too, but allocates 64 bytes for each object.
    /// </summary>
    private static void RequireReferences(JsonTypeInfo type)
    {
        var required = type.Properties.Where(IsRequiredReference).ToArray();
        if (required.Length == 0)
        {
            return;
        }

        var own = type.OnDeserialized;
        type.OnDeserialized = value =>
        {
            own?.Invoke(value);
            foreach (var property in required)
            {
                _ = property.Get!(value) ?? throw new JsonException($"the JSON of {type.Type.Name} lacks '{property.Name}'");
            }
        };
    }

    private static bool IsRequiredReference(JsonPropertyInfo property) =>
        property
            is { Get: not null, PropertyType.IsValueType: false, AssociatedParameter: { IsNullable: false, IsMemberInitializer: false } };

    /// <summary>
    /// Makes deserialization fill get-only collections such as <c>Items { get; } = []</c>. A computed property returns a new object each
    /// time, and is left out.
    /// </summary>
    private static void FillCollections(JsonTypeInfo type)
    {
        object? sample = null;
        foreach (var property in type.Kind == JsonTypeInfoKind.Object && type.CreateObject is not null ? type.Properties : [])
        {
            if (
                property is { Get: { } get, Set: null, ObjectCreationHandling: null, CustomConverter: null }
                && property.PropertyType
                    is {
                        Namespace: "System.Collections.Generic",
                        IsClass: true,
                        Name: not nameof(PriorityQueue<,>.UnorderedItemsCollection),
                    }
                && IsStored(get, sample ??= type.CreateObject!())
            )
            {
                property.ObjectCreationHandling = JsonObjectCreationHandling.Populate;
            }
        }
    }

    private static bool IsStored(Func<object, object?> get, object sample)
    {
        try
        {
            return get(sample) is { } value && ReferenceEquals(value, get(sample));
        }
        catch (Exception)
        {
            // The getter throws on an empty sample, so the property is computed from other members.
            return false;
        }
    }

    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = Reflects)]
    [UnconditionalSuppressMessage("AOT", "IL3050", Justification = Reflects)]
    private static IJsonTypeInfoResolver DefaultTypes() =>
        JsonSerializer.IsReflectionEnabledByDefault ? new DefaultJsonTypeInfoResolver() : JsonTypeInfoResolver.Combine();
}
