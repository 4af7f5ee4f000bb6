using System.Collections;
using System.Reflection;
using System.Text.Json.Nodes;
using System.Xml;
using System.Xml.Linq;
using Wetware.Linearizability.Values;

namespace Wetware.Linearizability.Races;

/// <summary>
/// Finds the other objects that a call on an object of the base library also uses, such as a writer's stream or the children of an XML or
/// JSON node.
/// </summary>
internal static class Parts
{
    /// <summary>The members of a node that read all the nodes below it.</summary>
    private static readonly string[] s_deepReads = MemberNames.Words(
        "ToString ToJson WriteTo WriteContentTo Save DeepClone DeepEquals Clone get_Value get_Inner get_Outer Select GetElementsByTagName"
    );

    private static readonly string[] s_innerTypes = MemberNames.Words(
        "Stream DeflateStream TextWriter TextReader XmlWriter XmlReader IBufferWriter`1 ICryptoTransform DataTable IList`1"
    );

    /// <summary>The fields to which a wrapper passes its calls on, such as the stream of a writer, or the table of a row.</summary>
    public static FieldInfo[] InnerOf(Type type) =>
        Array.FindAll(Shape.FieldsOf(type), field =>
            ThreadSafety.IsBaseLibrary(field.Module.Assembly)
            && (
                s_innerTypes.Contains(field.FieldType.Name)
                || (field.FieldType.Name == "StringBuilder" && type.IsAssignableTo(typeof(TextWriter)))
            )
        );

    /// <summary>
    /// The fields with the parts that a method reads and that other code can reach too, through a property or as an argument of a
    /// constructor. For example, an HttpClient is thread-safe, but each request reads its default headers, which are not. Items and the
    /// neighbours of a node are no parts, and a property reads only itself. Cultures and reflection are not watched.
    /// </summary>
    public static FieldInfo[] ExposedBy(Type type, string member)
    {
        if (
            Shape.IsIn(type, "System.Collections")
            || type.Namespace is "System.Globalization" or "System.Reflection"
            || (member != MemberNames.AsPart && MemberNames.Has(["get_", "set_", "Dispose", "Close"], member))
            || MemberNames.UseOf(member) == Use.None
        )
        {
            return [];
        }

        var exposed = type.GetProperties()
            .Select(static one => one.PropertyType)
            .Concat(type.GetConstructors().SelectMany(static one => one.GetParameters()).Select(static one => one.ParameterType))
            .Where(static one => one != typeof(object))
            .ToArray();
        return Array.FindAll(Shape.FieldsOf(type), field =>
            field.FieldType is { IsValueType: false, HasElementType: false } part
            && part != typeof(string)
            && RootOf(part) != RootOf(type)
            && !type.GenericTypeArguments.Contains(part)
            && Array.Exists(exposed, part.IsAssignableTo)
        );

        static Type RootOf(Type type) =>
            type.BaseType is { Name: not (nameof(Object) or nameof(MarshalByRefObject)) } parent ? RootOf(parent) : type;
    }

    /// <summary>
    /// Returns a function that finds the further objects which a member uses in the same way as its receiver; null if there are none.
    /// </summary>
    public static Func<object, IEnumerable>? FinderOf(Type type, string member)
    {
        var isDeep = MemberNames.Has(s_deepReads, member);
        return type.Namespace switch
        {
            "System.Xml.Linq" when member is "Remove" or "ReplaceWith" or "AddAfterSelf" or "AddBeforeSelf" => ParentOfX,
            "System.Xml.Linq" when isDeep => ChildrenOfX,
            "System.Xml" when isDeep => ChildrenOfXml,
            "System.Text.Json.Nodes" when isDeep => ChildrenOfJson,
            _ => null,
        };
    }

    /// <summary>
    /// Returns a function that lists the items of a collection without taking a lock or running a query. Null if no such way is known, or
    /// if the items are scalars.
    /// </summary>
    public static Func<object, IEnumerable>? ItemFinderOf(Type type) =>
        (type.GetElementType() ?? type.GenericTypeArguments.LastOrDefault()) is { } item && Shape.IsScalar(item) ? null
        : !type.IsArray && !Shape.IsIn(type, "System.Collections") ? null
        : typeof(IDictionary).IsAssignableFrom(type) ? ValuesOf
        : typeof(IList).IsAssignableFrom(type) || type.Namespace == "System.Collections.Generic" ? ItemsOf
        : null;

    private static IEnumerable ItemsOf(object collection) =>
        collection.GetType().GetProperty("IsDefault")?.GetValue(collection) is true
            ? Array.Empty<object>()
            : collection as IEnumerable ?? Array.Empty<object>();

    private static IEnumerable ValuesOf(object dictionary)
    {
        foreach (DictionaryEntry entry in (IDictionary)dictionary)
        {
            yield return entry.Value;
        }
    }

    private static XElement?[] ParentOfX(object node) => [(node as XObject)?.Parent];

    private static IEnumerable ChildrenOfX(object node) =>
        ((node as XContainer)?.Elements() ?? []).Concat<object>((node as XElement)?.Attributes() ?? []);

    private static IEnumerable ChildrenOfXml(object node) => (node as XmlNode)?.ChildNodes ?? (IEnumerable)Array.Empty<object>();

    private static IEnumerable ChildrenOfJson(object node) =>
        (node as JsonObject)?.Select(static pair => pair.Value) ?? node as JsonArray ?? Enumerable.Empty<JsonNode?>();
}
