using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Wetware.Client.Serialization.Released;

/// <summary>The default JSON below cluster level 9. Old logs and snapshots are read with it, so it must never change.</summary>
internal static class Level8Contracts
{
    /// <summary>
    /// Makes deserialization fill get-only collections such as <c>Items { get; } = []</c>. A computed property returns a new object each
    /// time, and is left out.
    /// </summary>
    public static void FillCollections(JsonTypeInfo type)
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
}
