using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Wetware.Client.Serialization;

/// <summary>Copies the parts of some arguments that a constructor could change, as <c>lines.Add(fee)</c> or <c>wallet.Charge()</c> do.</summary>
[UnconditionalSuppressMessage("AOT", "IL3050", Justification = "It copies only with dynamic code.")]
internal sealed class ArgumentCopy(int valuesMax)
{
    private int _valuesLeft = valuesMax;

    private Dictionary<object, object> Copies => field ??= [with(ReferenceEqualityComparer.Instance)];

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

    /// <exception cref="NotSupportedException">It has too many values, or a query, which may not be enumerated twice.</exception>
    public object? Of(Shape declared, object? value)
    {
        if (--_valuesLeft < 0)
        {
            throw new NotSupportedException("the arguments are too large to be copied");
        }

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

        if (!Copies.TryGetValue(value, out var copy))
        {
            copy = Copies[value] = Declarations.Blank(value.GetType());
            foreach (var field in Declarations.FieldsOf(value.GetType()))
            {
                field.SetValue(copy, Of(declared.Of(field.FieldType), field.GetValue(value)));
            }
        }

        return copy;
    }

    private object OfItems(Shape declared, object items)
    {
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
