using Mono.Cecil;
using Wetware.Linearizability.Races;

namespace Wetware.Linearizability.Weaving;

/// <summary>Says which operands a call of the base library uses, as opposed to storing them or passing them on.</summary>
internal static class CallOperands
{
    /// <summary>The position of <c>this</c>.</summary>
    public const int Receiver = -1;

    /// <summary>
    /// The positions of the operands that a call uses, each with a member name that describes the use. See <see cref="MemberNames"/>.
    /// </summary>
    public static IEnumerable<(int Position, string Member)> Of(MethodReference callee, bool isVirtual)
    {
        var type = callee.DeclaringType;
        if (callee is { HasThis: true, Name: "Invoke" })
        {
            yield return (Receiver, MemberNames.Invoked);
            yield break;
        }

        if (callee is { HasThis: true, Name: not ".ctor" } && !IsNeverWatched(type) && !MemoryOperands.IsArray(type))
        {
            yield return (Receiver, isVirtual ? callee.Name : MemberNames.OfBase + callee.Name);
        }

        foreach (var parameter in callee.Parameters)
        {
            if (MemberFor(callee, parameter) is { } member)
            {
                yield return (parameter.Index, member);
            }
        }
    }

    /// <summary>
    /// Whether another thread may be able to change what a call sees, although the race detector does not watch its receiver. A type that
    /// is safe to use can still be disposed of or configured, as a NumberFormatInfo is. A struct can refer to an object, as a JsonElement
    /// does. The excluded namespaces contain plain values, or types that the race detector or the scheduler already covers.
    /// </summary>
    public static bool MayShareState(MethodReference callee) =>
        callee is { HasThis: true, Name: not ".ctor" }
        && HookTable.NamespaceOf(callee.DeclaringType).Split('.')
            is not (
                ["System"]
                or ["System", "Text"]
                or ["System", "Collections" or "Linq" or "Numerics" or "Reflection" or "Runtime" or "Threading", ..]
            );

    /// <summary>
    /// The parameters through which a call reads a collection, now or when its query runs. A call that returns or wraps the collection itself
    /// has none.
    /// </summary>
    public static IEnumerable<ParameterDefinition> CollectionsOf(MethodReference callee) =>
        callee.Name is "AsEnumerable" or "AsReadOnly"
        || callee.Name.StartsWith("set_", StringComparison.Ordinal)
        || callee.DeclaringType.Name.StartsWith("ReadOnlyDictionary", StringComparison.Ordinal)
            ? []
            : callee.Parameters.Where(static one => one.ParameterType is GenericInstanceType { Name: "IEnumerable`1" or "IDictionary`2" });

    private static string? MemberFor(MethodReference callee, ParameterDefinition parameter)
    {
        var (type, owner) = (parameter.ParameterType, callee.DeclaringType.Name);
        var serializes = owner.EndsWith("Serializer", StringComparison.Ordinal) || owner == "HttpClientJsonExtensions";
        if (serializes && (type.IsGenericParameter || type.MetadataType == MetadataType.Object))
        {
            return MemberNames.Serialized;
        }

        // These members read a whole XML or JSON tree.
        if (type.Name is "XNode" or "XElement" or "XDocument" or "JsonNode" && callee.Name is "DeepEquals" or "Deserialize" or ".ctor")
        {
            return MemberNames.Serialized;
        }

        var isClass = type.MetadataType is MetadataType.Class or MetadataType.GenericInstance && !type.IsValueType;
        if (!isClass || MemoryOperands.IsArray(type) || IsNeverWatched(type) || KeepsArguments(callee))
        {
            return null;
        }

        if (parameter.Index == 0 && owner is "CollectionExtensions" or "CollectionsMarshal")
        {
            return callee.Name;
        }

        if (callee.Name == ".ctor")
        {
            return type.Name is "IEnumerable`1" or "IDictionary`2" or "ICollection" or "IDictionary" ? MemberNames.Enumerated : null;
        }

        return type.Name switch
        {
            "Stream" or "TextWriter" or "TextReader" or "Utf8JsonWriter" or "XmlWriter" or "XmlReader" or "IBufferWriter`1" =>
                MemberNames.Written,
            _ when owner == "Enumerable"
                    && callee.Name is "Count" or "LongCount" or "Any" or "TryGetNonEnumeratedCount"
                    && !callee.Parameters[^1].ParameterType.Name.StartsWith("Func", StringComparison.Ordinal) => MemberNames.Counted,
            _ => MemberNames.Enumerated,
        };
    }

    /// <summary>Whether the call only makes a lazy query or a wrapper of its arguments, or stores them.</summary>
    private static bool KeepsArguments(MethodReference callee) =>
        callee.Name.StartsWith("set_", StringComparison.Ordinal)
        || callee.Name is "Synchronized" or "SetOut" or "SetError" or "SetIn" or "AsQueryable" or "AsReadOnly" or "ReadOnly"
        || callee.DeclaringType.Name is "Partitioner" or "ParallelEnumerable" or "Collection`1" or "BindingList`1"
        || (callee.Name == ".ctor" && callee.DeclaringType.Name.StartsWith("ReadOnly", StringComparison.Ordinal))
        || (callee.Name == "Create" && callee.DeclaringType.Name is "XmlWriter" or "XmlReader" or "PipeWriter" or "PipeReader")
        || (
            HookTable.NamespaceOf(callee.DeclaringType) is "System.Linq" or "System.Xml.Linq"
            && callee.ReturnType.Name.Contains("Enumerable", StringComparison.Ordinal)
        );

    /// <summary>
    /// Whether a type is one of the frequent thread-safe types, which are never reported to the race detector. This only saves time: all
    /// other types are judged at run time.
    /// </summary>
    private static bool IsNeverWatched(TypeReference type) =>
        type.Name is "String" or "Type" or "Exception" or "Action" or "IFormatProvider" or "Encoding"
        || type.Name.Split('`')[0] is "Func" or "Action" or "Predicate"
        || type.Name.Contains("Compar", StringComparison.Ordinal)
        || (
            HookTable.NamespaceOf(type) is "System.Reflection" or "System.Globalization" or "System.Runtime.CompilerServices"
            && type.Name is not ("NullabilityInfoContext" or "TextElementEnumerator" or "ReadOnlyCollectionBuilder`1")
        );
}
