using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Wetware.Client.Serialization;

/// <summary>The cases of a union of F#, and their fields. JSON has a case as <c>"Cash"</c>, or as <c>{"$type":"Card","digits":7}</c>.</summary>
/// <remarks>
/// F# marks the static method that makes a case, and the property of each of its fields, with an attribute whose second argument is the
/// number of the case. Those properties are in a nested subclass, unless the union is a struct or has a single case.
/// </remarks>
[UnconditionalSuppressMessage("Trimming", "IL2055", Justification = NeedsDynamicCode)]
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = NeedsDynamicCode)]
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = NeedsDynamicCode)]
[UnconditionalSuppressMessage("AOT", "IL3050", Justification = NeedsDynamicCode)]
internal sealed class FSharpUnion
{
    private const string NeedsDynamicCode = "System.Text.Json has no converter for a union of F# in a trimmed program.";

    private readonly Shape _union;
    private readonly string _discriminator;

    public FSharpUnion(Shape union)
    {
        _union = union;
        _discriminator = union.Type.GetCustomAttribute<JsonPolymorphicAttribute>()?.TypeDiscriminatorPropertyName ?? "$type";
        var type = union.Type;
        var tag = type.GetProperty("Tag", Declarations.Declared);
        var fields = type.GetNestedTypes(BindingFlags.Public | BindingFlags.NonPublic)
            .Select(one => one.ContainsGenericParameters ? Declarations.Try(() => one.MakeGenericType(type.GenericTypeArguments)) : one)
            .Where(one => one?.BaseType == type)
            .Append(type)
            .SelectMany(static one => one!.GetProperties(Declarations.Declared))
            .ToLookup(NumberOf);
        List<CasePart> parts = [];
        foreach (var maker in type.GetMethods(BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic))
        {
            if (NumberOf(maker) is not { } number)
            {
                continue;
            }

            // Its method is NewCard, or the getter get_Cash if it has no fields.
            var name = NameOf(maker, maker.Name[(maker.IsSpecialName ? "get_" : "New").Length..]);
            bool IsOfCase(object value) => tag?.GetValue(value) as int? is not { } actual || actual == number;
            parts.Add(new(name, "", union.Of(typeof(string)), value => IsOfCase(value) ? name : null));
            parts.AddRange(
                from field in fields[number]
                select new CasePart(name, NameOf(field, field.Name), union.Of(field.PropertyType), value =>
                    IsOfCase(value) ? field.GetValue(value) : null
                )
            );
        }

        Parts = [.. parts];
    }

    /// <summary>For each case, its name and then its fields.</summary>
    public CasePart[] Parts { get; }

    public static CasePart? Find(CasePart[] fields, string name) =>
        Array.Find(fields, one => one.Name.Equals(name, StringComparison.OrdinalIgnoreCase));

    public bool IsMetadata(string name) => name == _discriminator || name.StartsWith('$');

    /// <summary>At the start of an object, returns the fields of its case; null if this build has no such case.</summary>
    public CasePart[]? FieldsOf(Utf8JsonReader reader)
    {
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            var isDiscriminator = reader.ValueTextEquals(_discriminator);
            reader.Read();
            if (isDiscriminator && reader.TokenType == JsonTokenType.String)
            {
                var name = reader.GetString();
                return Array.FindAll(Parts, one => one.Case.Equals(name, StringComparison.OrdinalIgnoreCase)) is [_, .. var fields]
                    ? fields
                    : null;
            }

            reader.Skip();
        }

        return null;
    }

    /// <inheritdoc cref="FieldsOf(Utf8JsonReader)"/>
    public CasePart[]? FieldsOf(JsonElement json) => FieldsOf(Layout.Open(JsonMarshal.GetRawUtf8Value(json)));

    private static int? NumberOf(MemberInfo member) =>
        member.CustomAttributes.FirstOrDefault(static one => one.AttributeType.Name == "CompilationMappingAttribute")?.ConstructorArguments
            is [_, { Value: int number }, ..]
            ? number
            : null;

    private string NameOf(MemberInfo member, string name) =>
        member.GetCustomAttribute<JsonPropertyNameAttribute>()?.Name
        ?? _union.Info!.Options.PropertyNamingPolicy?.ConvertName(name)
        ?? name;
}
