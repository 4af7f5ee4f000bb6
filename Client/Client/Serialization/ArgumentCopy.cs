using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Wetware.Client.Serialization;

/// <summary>Copies the parts of some arguments that a constructor could change, as <c>lines.Add(fee)</c> or <c>wallet.Charge()</c> do.</summary>
/// <param name="keepsIdentity">Whether two references to an object get one copy. In a message, they get two.</param>
[UnconditionalSuppressMessage("AOT", "IL3050", Justification = "It copies only with dynamic code.")]
[UnconditionalSuppressMessage("Trimming", "IL2072", Justification = "It copies only with dynamic code.")]
[UnconditionalSuppressMessage("Trimming", "IL2060", Justification = "It copies only with dynamic code.")]
internal sealed class ArgumentCopy(bool keepsIdentity)
{
    private readonly Dictionary<object, object>? _copies = keepsIdentity ? [with(ReferenceEqualityComparer.Instance)] : null;

    /// <summary>Whether a value can change, apart from its parts. Native AOT hides the fields that would tell.</summary>
    public static bool IsMutable(Shape shape) =>
        shape.Kind switch
        {
            ShapeKind.Leaf when shape.Type.IsArray || shape.Type.IsAssignableTo(typeof(JsonNode)) || shape.Name == "Memory" => true,
            not ShapeKind.Leaf when !RuntimeFeature.IsDynamicCodeSupported => true,
            ShapeKind.Collection or ShapeKind.Dictionary => !Items.IsImmutable(shape.Type)
                && shape.Type.Namespace != "Microsoft.FSharp.Collections"
                && !shape.Name.Contains("ReadOnly", StringComparison.Ordinal),
            _ => Declarations
                .FieldsOf(shape.Type)
                .Any(one =>
                    (!one.IsInitOnly && !shape.Type.IsValueType)
                    || (!one.FieldType.IsValueType && Declarations.IsIgnored(Declarations.DeclarationOf(one)))
                ),
        };

    /// <summary>
    /// Whether a copy can stand for a value. It cannot if a constructor may leave something in it that JSON lacks, such as an ignored
    /// owner or the handler of an event.
    /// </summary>
    public static bool CanCopy(Shape type) =>
        RuntimeFeature.IsDynamicCodeSupported
        && type.InSnapshots()
            .TrueForAll(static one =>
                one.Kind == ShapeKind.Leaf
                || !one.CanChange
                || (one.IsApplicationObject && !one.HasFieldsBeside(one.Sent))
                || (one.HasItems && (one.Type.IsArray || one.Type.Namespace == "System.Collections.Generic"))
            );

    /// <summary>Returns what copies an argument of a message; null if that needs no copy.</summary>
    public static Func<object?, object?>? CopierOf(Shape type)
    {
        if (!type.CanChange)
        {
            return null;
        }

        if (Declarations.Is(type.Type, typeof(List<>)) && !type.Item.CanChange)
        {
            var method = typeof(ArgumentCopy).GetMethod(nameof(CopyList), BindingFlags.NonPublic | BindingFlags.Static)!;
            return method.MakeGenericMethod(type.Type.GenericTypeArguments).CreateDelegate<Func<object?, object?>>();
        }

        var copy = new ArgumentCopy(keepsIdentity: false);
        return value => copy.Of(type, value);
    }

    /// <exception cref="NotSupportedException">It has a query, which may not be enumerated twice.</exception>
    public object? Of(Shape declared, object? value)
    {
        if (value is null || !declared.CanChange)
        {
            return value;
        }

        RuntimeHelpers.EnsureSufficientExecutionStack();
        if (declared.HasItems)
        {
            return OfItems(declared, value);
        }

        if (!declared.IsApplicationObject)
        {
            return JsonSerializer.Deserialize(JsonSerializer.SerializeToUtf8Bytes(value, declared.Info!), declared.Info!);
        }

        if (_copies?.GetValueOrDefault(value) is not { } copy)
        {
            copy = Declarations.Blank(value.GetType());
            _copies?.Add(value, copy);
            foreach (var field in declared.Of(value.GetType()).Fields)
            {
                field.SetValue(copy, Of(declared.Of(field.FieldType), field.GetValue(value)));
            }
        }

        return copy;
    }

    private static List<T>? CopyList<T>(object? list) => list is List<T> all ? all[..] : null;

    private object OfItems(Shape declared, object items)
    {
        if (items is IList list && (items is Array || Declarations.Is(items.GetType(), typeof(List<>))))
        {
            var copy = items is Array array ? (IList)array.Clone() : (IList)Activator.CreateInstance(items.GetType())!;
            for (var i = 0; i < list.Count; i++)
            {
                if (items is not Array)
                {
                    copy.Add(Of(declared.Item, list[i]));
                }
                else if (declared.Item.CanChange)
                {
                    copy[i] = Of(declared.Item, list[i]);
                }
            }

            return copy;
        }

        if (Items.IsQuery(items))
        {
            throw new NotSupportedException("a query cannot be copied");
        }

        Array all = declared.Key is { } key
            ? Items.EntriesOf(items).Select(one => KeyValuePair.Create(Of(key, one.Key), Of(declared.Item, one.Value))).ToArray()
            : ((IEnumerable)items).Cast<object?>().Select(one => Of(declared.Item, one)).ToArray();

        // An array stands for a read-only collection behind an interface.
        return Items.IsFillable(items)
            ? Items.Convert(all, items.GetType(), Comparers.Of(declared, items))
            : Items.Convert(all, declared.Info!.ElementType!.MakeArrayType());
    }
}
