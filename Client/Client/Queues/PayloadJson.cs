using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Wetware.Client.Serialization;
using Wetware.Client.Serialization.Messages;
using Wetware.Client.Serialization.Released;
using Wetware.Client.Serialization.Rule;

namespace Wetware.Client;

/// <summary>The JSON settings for an application's declared queues and state machines. Safe for concurrent use.</summary>
internal sealed class PayloadJson
{
    private const string Reflects = "It is used only if the application has left reflection on.";

    private readonly JsonSerializerOptions _settings;
    private readonly JsonSerializerOptions _options;
    private readonly JsonRegistrations _registered;
    private readonly ConcurrentDictionary<(Type Type, bool IsLevel10), MessageJson> _messages = new();
    private readonly ConcurrentDictionary<(Type Type, bool IsState), string[]> _findings = new();

    // The types of the default JSON; null with the application's own options.
    private readonly IJsonTypeInfoResolver? _types;

    /// <summary>Takes the application's options as they are.</summary>
    public PayloadJson(JsonSerializerOptions options)
        : this(options, types: null, JsonRegistrations.None) { }

    private PayloadJson(JsonSerializerOptions settings, IJsonTypeInfoResolver? types, JsonRegistrations registered)
    {
        _settings = new(settings);
        _types = types;
        _registered = registered;
        _options = new(settings);
        for (var i = 0; i < registered.Converters.Length; i++)
        {
            _options.Converters.Insert(i, registered.Converters[i]);
        }

        if (types is not null)
        {
            // With the defaults of System.Text.Json, a name in another case, a public field or a missing property would give an object
            // with nulls or without data.
            _options.PropertyNameCaseInsensitive = true;
            _options.RespectNullableAnnotations = true;
            _options.IncludeFields = true;
            _options.TypeInfoResolver = types.WithAddedModifier(Level8Contracts.FillCollections).WithAddedModifier(RequireReferences);

            // A context seldom lists subclasses and the types of private fields. Reflection adds them, unless the application has disabled it.
            Whole = new(_options, JsonTypeInfoResolver.Combine(types, DefaultTypes()), registered, RequireReferences);
        }

        _options.TypeInfoResolver ??= DefaultTypes();
        if (registered.Subclasses.Length > 0)
        {
            _options.TypeInfoResolver = _options.TypeInfoResolver.WithAddedModifier(registered.AddSubclasses);
        }

        _options.MakeReadOnly();
    }

    /// <summary>The default settings. They find types by reflection, unless the application has disabled reflection for JSON.</summary>
    public static PayloadJson Default { get; } = new(new(), DefaultTypes(), JsonRegistrations.None);

    /// <summary>The contracts that keep values whole; null with the application's own options.</summary>
    public WholeContracts? Whole { get; private init; }

    /// <summary>
    /// These settings with <see cref="Whole"/> contracts. A machine that has run with the default JSON needs those for its log and its
    /// snapshots, also after the application has got options of its own.
    /// </summary>
    public PayloadJson Lossless => Whole is null ? field ??= AddWholeContracts() : this;

    /// <summary>Reads and writes like <see cref="Default"/>, but with the types and the further settings of a context.</summary>
    public static PayloadJson Of(JsonSerializerContext context) => new(context.Options, context, JsonRegistrations.None);

    public PayloadJson With(JsonRegistrations registered) => new(_settings, _types, registered);

    /// <summary>
    /// Returns the contract of the application's own options, or else that of release 0.7. Old logs and snapshots are read with it, so it
    /// must never change. Making the latter constructs an object of each class with a get-only collection.
    /// </summary>
    /// <exception cref="InvalidOperationException">The type is unknown.</exception>
    public JsonTypeInfo<T> TypeOf<T>() =>
        _options.TryGetTypeInfo(typeof(T), out var type) ? (JsonTypeInfo<T>)type : throw Unknown(typeof(T));

    /// <inheritdoc cref="TypeOf" path="/exception"/>
    public void Require(Type type)
    {
        if ((_types ?? _options.TypeInfoResolver!).GetTypeInfo(type, _options) is null)
        {
            throw Unknown(type);
        }
    }

    /// <summary>Returns what breaks the <see cref="TypeRule"/> in a type. The application's own options are not checked.</summary>
    public string[] Check(Type type, bool isState = false) =>
        _types is null
            ? []
            : _findings.GetOrAdd((type, isState), static (key, shapes) => TypeRule.Check(shapes.Of(key.Type), key.IsState), Whole!.Shapes);

    /// <summary>Like <see cref="Check"/>, for the commands, queries and replies of a machine.</summary>
    public IEnumerable<string> CheckCalls<TCommand, TQuery, TReply>() =>
        _types is null
            ? []
            :
            [
                .. Check(typeof(TCommand)),
                .. Check(typeof(TQuery)),
                .. typeof(TReply) == typeof(object) ? [] : Check(typeof(TReply)),
                .. new[] { typeof(TCommand), typeof(TQuery) }.SelectMany(request => DeclaredReplies.Check(this, request, typeof(TReply))),
            ];

    /// <summary>Returns the serializers of a machine.</summary>
    /// <exception cref="InvalidOperationException">A type is unknown, or breaks the <see cref="TypeRule"/>.</exception>
    public MachineContract<TCommand, TQuery, TReply> ContractOf<TCommand, TQuery, TReply>(string name, LossLog? log = null)
    {
        TypeRule.Require(CheckCalls<TCommand, TQuery, TReply>());
        return new(
            name,
            SerializerOf<TCommand>(JsonUse.Request, log),
            SerializerOf<TQuery>(JsonUse.Request, log),
            SerializerOf<TReply>(JsonUse.Reply, log)
        );
    }

    /// <inheritdoc cref="ContractOf" path="/exception"/>
    public JsonPayloadSerializer<T> SerializerOf<T>(JsonUse use = JsonUse.Message, LossLog? log = null)
    {
        // Each request declares the type of its reply, and CheckCalls has checked those.
        if (!(use == JsonUse.Reply && typeof(T) == typeof(object)) && Check(typeof(T)) is [_, ..] findings)
        {
            TypeRule.Require(findings);
        }

        var whole = MessagesOf(typeof(T));
        return new((JsonTypeInfo<T>?)whole?.Info ?? TypeOf<T>())
        {
            Use = use,
            Whole = whole,
            Log = log,
        };
    }

    /// <inheritdoc cref="TypeOf" path="/exception"/>
    public MessageJson? MessagesOf(Type type, bool isLevel10 = false) =>
        Whole is null
            ? null
            : _messages.GetOrAdd(
                (type, isLevel10),
                static (key, json) =>
                {
                    json.Require(key.Type);
                    return json.Whole!.NewMessages(key.Type, key.IsLevel10);
                },
                this
            );

    /// <summary>Describes what works today in the types of a queue or a machine, and may not after the next change.</summary>
    public string[] Review(Type[] messages, Type? state = null)
    {
        if (Whole is null)
        {
            return [];
        }

        // Gaps between the numbers of an enum show that they are explicit.
        var roots = Array.ConvertAll(messages, Whole.Shapes.Of);
        var unnamed =
            from one in roots.SelectMany(static shape => new MessageEnums(shape, isStrict: true).Unnamed)
            where !EnumNames.Describe(one).Contains('=', StringComparison.Ordinal)
            select $"{one.Name} has too many names to send, so a new member would change the later ones; add JsonStringEnumConverter";
        var all = roots.SelectMany(static one => one.InNewMessages()).Union(state is null ? [] : Whole.Shapes.Of(state).InSnapshots());
        return [.. TypeReview.FindNamesakes(all).Union(unnamed, StringComparer.Ordinal)];
    }

    private static InvalidOperationException Unknown(Type type) =>
        new($"there is no JSON for {type}; list it with [JsonSerializable] in a JsonSerializerContext, and pass that to UseJson");

    private PayloadJson AddWholeContracts()
    {
        var options = new JsonSerializerOptions(_options)
        {
            PropertyNameCaseInsensitive = true,
            IncludeFields = true,
            UnmappedMemberHandling = JsonUnmappedMemberHandling.Skip,
        };
        var types = JsonTypeInfoResolver.Combine(_settings.TypeInfoResolver, DefaultTypes());
        return new(_settings, types: null, _registered) { Whole = new(options, types, _registered, static _ => { }) };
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

    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = Reflects)]
    [UnconditionalSuppressMessage("AOT", "IL3050", Justification = Reflects)]
    private static IJsonTypeInfoResolver DefaultTypes() =>
        JsonSerializer.IsReflectionEnabledByDefault ? new DefaultJsonTypeInfoResolver() : JsonTypeInfoResolver.Combine();
}
