using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Wetware.Client.Serialization;

/// <summary>The converters and subclasses that an application has registered for its JSON.</summary>
/// <param name="Converters">The converters. The first that takes a type is used.</param>
/// <param name="Subclasses">The subclasses, with their stored names.</param>
internal sealed record JsonRegistrations(JsonConverter[] Converters, JsonRegistrations.Subclass[] Subclasses)
{
    public static JsonRegistrations None { get; } = new([], []);

    public bool Converts(Type type) => Array.Exists(Converters, one => one.CanConvert(type));

    /// <summary>The registered subclasses that a member of a declared type can hold. That type is their base, or is in between.</summary>
    public IEnumerable<JsonDerivedType> DerivedFrom(Type declared) =>
        from one in Subclasses
        where declared.IsAssignableTo(one.Base) && one.Type.IsAssignableTo(declared) && one.Type != declared
        select new JsonDerivedType(one.Type, one.Name);

    /// <summary>Adds the subclasses to a contract that Wetware does not change otherwise.</summary>
    public void AddSubclasses(JsonTypeInfo type)
    {
        foreach (var derived in type.Kind == JsonTypeInfoKind.Object ? DerivedFrom(type.Type) : [])
        {
            type.PolymorphismOptions ??= new() { UnknownDerivedTypeHandling = JsonUnknownDerivedTypeHandling.FallBackToBaseType };
            if (!type.PolymorphismOptions.DerivedTypes.Any(one => one.DerivedType == derived.DerivedType))
            {
                type.PolymorphismOptions.DerivedTypes.Add(derived);
            }
        }
    }

    internal sealed record Subclass(Type Base, Type Type, string Name);
}
