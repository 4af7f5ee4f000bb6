using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Wetware.AspNetCore.Dashboard;

namespace Wetware.Cli.Tests.Compatibility;

/// <summary>
/// Finds the JSON fields that some methods can write. It reads their code, so it also finds the fields of rare cases. A document that is
/// stored as <see cref="object"/> inside another one has paths of its own.
/// </summary>
internal static class JsonFields
{
    /// <param name="owner">The command or the route.</param>
    /// <param name="methods">All methods that the owner can run.</param>
    /// <param name="options">The options with which the owner serializes.</param>
    public static IEnumerable<SurfaceItem> Of(string owner, IEnumerable<MethodBase> methods, JsonSerializerOptions options)
    {
        var bodies = methods.Select(static method => CompiledCode.Operands(method).ToArray()).ToArray();
        var operands = bodies.SelectMany(static body => body).ToArray();
        var created = operands.OfType<ConstructorInfo>().Select(static one => one.DeclaringType!).Where(IsDocument).ToHashSet();
        var nested = created.SelectMany(type => Fields(type, "", options)).Select(static field => field.Type);
        var serialized = operands
            .OfType<MethodInfo>()
            .Where(static call => call.DeclaringType == typeof(JsonSerializer) && (call.Name is "Serialize" or "SerializeToUtf8Bytes"))
            .SelectMany(static call => call.GetGenericArguments());
        var typed =
            from type in created.Except(nested).Union(serialized)
            from field in Fields(type, "", options)
            select new SurfaceItem($"json {owner} {field.Path}", Kind(options.GetTypeInfo(field.Type)));

        // A JsonObject has no type. Its fields, and their fixed values, are the string literals in the method that builds it.
        var untyped =
            from body in bodies
            where body.OfType<MethodBase>().Any(static call => UsesNodes(call.DeclaringType!))
            from word in body.OfType<string>()
            where word is [>= 'a' and <= 'z', ..] && word.All(char.IsAsciiLetterOrDigit)
            select new SurfaceItem($"json {owner} {word}");
        return typed.Concat(untyped);
    }

    /// <summary>The fields of a declared body.</summary>
    public static IEnumerable<SurfaceItem> Of(string owner, Type? body) =>
        from field in body is null || body == typeof(Stream) ? [] : Fields(body, "", JsonSerializerOptions.Web)
        select new SurfaceItem($"json {owner} {field.Path}", Kind(JsonSerializerOptions.Web.GetTypeInfo(field.Type)));

    private static bool IsDocument(Type type) =>
        type == typeof(Rows) || (type.Name.Contains("AnonymousType", StringComparison.Ordinal) && !type.ContainsGenericParameters);

    private static bool UsesNodes(Type type) => type.IsAssignableTo(typeof(JsonNode)) || type.GenericTypeArguments.Any(UsesNodes);

    private static IEnumerable<(string Path, Type Type)> Fields(Type type, string above, JsonSerializerOptions options, params Type[] outer)
    {
        // A type can contain itself, and the anonymous types of queries hold objects that are never written.
        if (outer.Contains(type) || type.Namespace is "System.CommandLine" or "System.Reflection" || type == typeof(Type))
        {
            return [];
        }

        var info = options.GetTypeInfo(Nullable.GetUnderlyingType(type) ?? type);
        var inner = info.Kind switch
        {
            JsonTypeInfoKind.Object => info
                .Properties.Where(static property => property.Get is not null)
                .Select(property => (Path: $"{above}.{property.Name}".TrimStart('.'), Type: property.PropertyType)),
            JsonTypeInfoKind.Enumerable => [(above + "[]", info.ElementType!)],
            _ => [],
        };
        return inner.SelectMany(field =>
            Fields(field.Type, field.Path, options, [.. outer, type])
                .Prepend((field.Path, Nullable.GetUnderlyingType(field.Type) ?? field.Type))
        );
    }

    private static string Kind(JsonTypeInfo info) =>
        info.Kind switch
        {
            JsonTypeInfoKind.Enumerable => "array",
            JsonTypeInfoKind.Object or JsonTypeInfoKind.Dictionary => "object",
            _ when info.Type == typeof(object) || info.Type == typeof(JsonElement) || UsesNodes(info.Type) => "",
            _ => Type.GetTypeCode(info.Type) switch
            {
                TypeCode.Boolean => "boolean",
                >= TypeCode.SByte and <= TypeCode.Decimal => "number",
                _ => "string",
            },
        };
}
