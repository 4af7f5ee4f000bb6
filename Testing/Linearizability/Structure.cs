using System.Collections;
using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Wetware.Linearizability.Values;

namespace Wetware.Linearizability;

/// <summary>
/// Compares objects by their content, as their <see cref="Shape"/> says. The base library compares collections by reference, which would
/// make equal states and outputs differ. Thread-safe.
/// </summary>
/// <param name="isExact">
/// Whether to compare every detail that a model's step could observe, including the order in a hash table and fields that a type's own
/// equality ignores.
/// </param>
internal sealed class Structure(bool isExact = false) : IEqualityComparer<object?>
{
    private readonly ConcurrentDictionary<Type, Shape> _shapes = new(concurrencyLevel: 1, capacity: 3);

    /// <summary>Whether it has ever reported two values as equal that an exact comparison may tell apart.</summary>
    public bool WasLenient { get; set; }

    /// <summary>
    /// Whether wrongly reporting two values as equal is harmless. It is in the search for a linearization, because each order that the
    /// search finds is verified by replaying it on the model.
    /// </summary>
    public bool IsVerified { get; init; }

    /// <summary>
    /// The class of the last object that was hashed by its identity, because that class defines no equality; null for none.
    /// </summary>
    public Type? HashedByIdentity { get; set; }

    /// <summary>The number if a value is an <see cref="int"/> or a <see cref="long"/>, which compare as equal. Boxes nothing.</summary>
    public static long? AsWhole<T>(T value) =>
        value switch
        {
            int number => number,
            long number => number,
            _ => null,
        };

    /// <exception cref="NotSupportedException">The values cannot be compared.</exception>
    public bool AreEqual(object? left, object? right)
    {
        if (AsWhole(left) is { } number)
        {
            return number == AsWhole(right);
        }

        if (ReferenceEquals(left, right) || left is null or string or bool || right is null or string)
        {
            return Equals(left, right);
        }

        var (shape, other) = (ShapeOf(left), ShapeOf(right));
        if (shape.IsDefault(left) != other.IsDefault(right))
        {
            return false;
        }

        if (shape != other && !isExact && (ListsItemsOf(shape, other, right) || ListsItemsOf(other, shape, left)))
        {
            return HaveSameItems(left, shape, right, other);
        }

        switch (shape.Equality)
        {
            case Equality.Own when isExact:
                return shape.SaysEqual(left, right) && (Shape.IsScalar(left.GetType()) || HaveSameFields(left, right, shape));
            case Equality.Document when isExact:
                return shape == other && shape.TextOf(left) == shape.TextOf(right);
            case Equality.Own or Equality.Document:
                return shape.SaysEqual(left, right);
            case Equality.Fields:
            case Equality.Items when isExact && !shape.IsPlainCollection:
                return HaveSameFields(left, right, shape);
            case Equality.Items:
                WasLenient |= !shape.IsPlainCollection;
                return other.Equality == Equality.Items
                    && HaveSameItems(left, shape, right, other)
                    && shape.MembersOf(left).SequenceEqual(other.MembersOf(right), this)
                    && HaveSameExtras(left, shape, right, other);
            default:
                return false;
        }
    }

    public int Hash(object? value)
    {
        if (AsWhole(value) is { } number)
        {
            return number.GetHashCode();
        }

        if (value is null or string or bool)
        {
            return value?.GetHashCode() ?? 0;
        }

        var shape = ShapeOf(value);
        if (shape.Equality == Equality.Identity)
        {
            HashedByIdentity = shape.Fields.Length > 0 ? value.GetType() : HashedByIdentity;
            return RuntimeHelpers.GetHashCode(value);
        }

        if (shape.Equality is Equality.Own or Equality.Document)
        {
            return shape.HasOwnHash ? value.GetHashCode() : 0;
        }

        var (hash, isUnordered) = (0, !isExact && IsUnordered(shape, value));
        foreach (var part in shape.Equality == Equality.Items ? shape.ItemsOf(value) : shape.ValuesOf(value))
        {
            hash = isUnordered ? hash + HashCode.Combine(Hash(part)) : HashCode.Combine(hash, Hash(part));
        }

        return hash;
    }

    bool IEqualityComparer<object?>.Equals(object? x, object? y) => AreEqual(x, y);

    int IEqualityComparer<object?>.GetHashCode(object obj) => Hash(obj);

    /// <summary>
    /// Whether to compare a plain collection (one of the base library) with a custom one by items only. A model may return an array for
    /// whatever collection type the system returns.
    /// </summary>
    private static bool ListsItemsOf(Shape plain, Shape other, object value) =>
        plain.IsPlainCollection && !other.IsPlainCollection && other.Equality != Equality.Document && value is IEnumerable;

    private static NotSupportedException Refuse(object value, string reason) =>
        new(
            $"values of the type {value.GetType().Name} cannot be compared, because {reason}; give the type Equals and GetHashCode, or convert its values to records or strings"
        );

    private bool IsUnordered(Shape shape, object value) =>
        shape.Wrapped?.GetValue(value) is { } inner ? IsUnordered(ShapeOf(inner), inner) : shape.IsUnordered;

    private bool HaveSameFields(object left, object right, Shape shape) =>
        left.GetType() == right.GetType() && shape.ValuesOf(left).SequenceEqual(shape.ValuesOf(right), this);

    /// <summary>
    /// Compares the fields of two collections beyond their items. The fields that a subclass adds to a library collection are
    /// state. In any other collection, the fields might be only the layout of the items, as in a ring buffer. A difference then proves
    /// nothing, so the method throws, unless <c>IsVerified</c> is set.
    /// </summary>
    private bool HaveSameExtras(object left, Shape shape, object right, Shape other)
    {
        if (shape != other)
        {
            return shape.ExtraFields.Length + other.ExtraFields.Length == 0;
        }

        if (IsVerified && !shape.ExtendsCollection)
        {
            return true;
        }

        var different = Array.Find(shape.ExtraFields, field => !HaveSameContent(field.GetValue(left), field.GetValue(right)));
        return different is null || shape.ExtendsCollection
            ? different is null
            : throw Refuse(left, $"two with the same items differ in the field {different.Name}, which a method may show");
    }

    /// <summary>
    /// Compares by content, even objects without an equality of their own. This suits private objects such as locks, whose identity no
    /// caller can observe.
    /// </summary>
    private bool HaveSameContent(object? left, object? right) =>
        AreEqual(left, right)
        || (
            left is not null
            && left.GetType() == right?.GetType()
            && ShapeOf(left).Equality == Equality.Identity
            && new Fingerprints().Of(left) == new Fingerprints().Of(right)
        );

    private bool HaveSameItems(object left, Shape shape, object right, Shape other)
    {
        if (shape.ItemsOf(left).SequenceEqual(other.ItemsOf(right), this))
        {
            return true;
        }

        if (isExact || !(IsUnordered(shape, left) || IsUnordered(other, right)))
        {
            return false;
        }

        var (surplus, nothing) = (new Dictionary<object, int>(this), new object());
        foreach (var item in shape.ItemsOf(left))
        {
            CollectionsMarshal.GetValueRefOrAddDefault(surplus, item ?? nothing, out _)++;
        }

        foreach (var item in other.ItemsOf(right))
        {
            CollectionsMarshal.GetValueRefOrAddDefault(surplus, item ?? nothing, out _)--;
        }

        var areSame = surplus.Values.All(static count => count == 0);
        WasLenient |= areSame;
        return areSame;
    }

    private Shape ShapeOf(object value)
    {
        if (!RuntimeHelpers.TryEnsureSufficientExecutionStack())
        {
            throw Refuse(value, "they contain themselves or are nested too deeply");
        }

        return _shapes.GetOrAdd(value.GetType(), static type => new(type));
    }
}
