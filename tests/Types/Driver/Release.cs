using System.Reflection;
using System.Text.Json.Serialization;
using Wetware.Client;
using Wetware.Protocol.Machines;

namespace Wetware.Types.Driver;

/// <summary>The default JSON of the loaded release, as its builder hands it out. Those members are internal, and differ between releases.</summary>
internal sealed class Release
{
    private const BindingFlags Any = BindingFlags.Instance | BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic;

    private static readonly Assembly s_client = typeof(IPayloadSerializer<>).Assembly;

    private readonly object _json = TypeOf("PayloadJson")!.GetProperty("Default")!.GetValue(null)!;

    public Release(JsonConverter[] converters, (Type Base, Type Type, string Name)[] subclasses)
    {
        if (converters.Length + subclasses.Length > 0)
        {
            var subclass = TypeOf("Serialization.JsonRegistrations+Subclass")!;
            var all = Array.CreateInstance(subclass, subclasses.Length);
            subclasses.Select(one => Activator.CreateInstance(subclass, one.Base, one.Type, one.Name)).ToArray().CopyTo(all, 0);
            _json = Call(_json, "With", Activator.CreateInstance(TypeOf("Serialization.JsonRegistrations")!, converters, all))!;
        }
    }

    private delegate T Reader<T>(ReadOnlySpan<byte> payload, ReadOnlyMemory<byte> headers, bool refusesRenames);

    private delegate T EarlierReader<T>(ReadOnlySpan<byte> payload, ReadOnlyMemory<byte> headers);

    public static object? Get(object? owner, string name) =>
        owner?.GetType().GetProperties(Any).FirstOrDefault(one => one.Name == name)?.GetValue(owner);

    public static object? Call(object owner, string name, params object?[] arguments) =>
        owner
            .GetType()
            .GetMethods(Any)
            .First(one => one.Name == name && one.GetParameters().Length == arguments.Length)
            .Invoke(owner, BindingFlags.DoNotWrapExceptions, null, arguments, null);

    public static byte[] HeadersOf<T>(IPayloadSerializer<T> serializer) =>
        Get(Get(Get(serializer, "Whole"), "Enums"), "Header") is { } header
            ? ((ReadOnlyMemory<byte>)Call(header, "AddTo", ReadOnlyMemory<byte>.Empty, int.MaxValue)!).ToArray()
            : [];

    public static T Read<T>(IPayloadSerializer<T> serializer, byte[] payload, byte[] headers) =>
        serializer.GetType().GetMethod("Read", Any) switch
        {
            null => serializer.Deserialize(payload),
            var read when read.GetParameters().Length == 2 => read.CreateDelegate<EarlierReader<T>>(serializer)(payload, headers),
            var read => read.CreateDelegate<Reader<T>>(serializer)(payload, headers, refusesRenames: false),
        };

    /// <param name="use">"Message", "Request" or "Reply".</param>
    /// <param name="warnings">Receives the warnings.</param>
    public IPayloadSerializer<T> SerializerOf<T>(string use, List<string> warnings)
    {
        if (_json.GetType().GetMethod("SerializerOf")?.MakeGenericMethod(typeof(T)) is not { } make)
        {
            var type = _json.GetType().GetMethod("TypeOf")!.MakeGenericMethod(typeof(T)).Invoke(_json, null);
            return (IPayloadSerializer<T>)Activator.CreateInstance(typeof(JsonPayloadSerializer<T>), type)!;
        }

        object?[] arguments = TypeOf("JsonUse") is { } uses
            ? [Enum.Parse(uses, use), LogOf(warnings)]
            : [use != "Message", use == "Reply", null];
        return (IPayloadSerializer<T>)make.Invoke(_json, arguments)!;
    }

    public IReplicatedMachine Prepare(IReplicatedMachine machine, List<string> warnings)
    {
        var use = TypeOf("IJsonMachine")!.GetMethod("Use")!;
        use.Invoke(
            machine,
            BindingFlags.DoNotWrapExceptions,
            null,
            use.GetParameters().Length == 1 ? [_json] : [_json, LogOf(warnings)],
            null
        );
        return machine;
    }

    private static Type? TypeOf(string name) => s_client.GetType($"Wetware.Client.{name}");

    private static object? LogOf(List<string> warnings) =>
        TypeOf("Serialization.LossLog")!.GetConstructors()[0] is var make && make.GetParameters().Length == 1
            ? make.Invoke([(Action<string>)warnings.Add])
            : make.Invoke([(Action<string>)warnings.Add, null]);
}
