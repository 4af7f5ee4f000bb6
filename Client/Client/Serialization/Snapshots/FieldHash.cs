using System.Collections;
using System.Runtime.CompilerServices;

namespace Wetware.Client.Serialization.Snapshots;

/// <summary>
/// Hashes all that <see cref="FieldComparison"/> compares: types, fields, the order of items, comparers, and which references are shared.
/// So a state can be compared with its loaded snapshot after it has changed.
/// </summary>
/// <remarks>
/// Equal hashes prove that nothing is lost. Different hashes prove nothing: a list may have taken the place of an array. Only the
/// comparison can judge that.
/// </remarks>
internal sealed class FieldHash
{
    /// <summary>The items from which the size of a long collection is estimated.</summary>
    private const int SampleItems = 4_096;

    private readonly Shape _root;
    private readonly Dictionary<Type, RawType> _types = [];

    // Numbers the objects in the order in which they are met.
    private readonly Dictionary<object, int> _seen = [with(ReferenceEqualityComparer.Instance)];
    private long _bytesLeft;
    private ulong _hash;

    private FieldHash(Shape root, int bytesMax)
    {
        _root = root;
        _bytesLeft = bytesMax;
    }

    /// <inheritdoc cref="Protocol.Machines.IObjectState.HashFields" path="/returns"/>
    public static ulong? Of(Shape shape, object? state, int bytesMax)
    {
        var walk = new FieldHash(shape, bytesMax);
        try
        {
            walk.Add(state);
            return walk._bytesLeft < 0 ? null : walk._hash;
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            return null;
        }
    }

    private void Mix(long value) => _hash = JsonDigest.Mix(_hash + 1) + (ulong)value;

    private void Mix(string text)
    {
        _bytesLeft -= text.Length;
        Mix((long)JsonDigest.Hash(text));
    }

    private void Add(object? value)
    {
        if (--_bytesLeft < 0)
        {
            return;
        }

        Mix(value is null ? 0 : value.GetType().TypeHandle.Value);
        switch (value)
        {
            case null:
                break;
            case string text:
                Mix(text);
                break;
            case long number:
                Mix(number);
                break;
            case int number:
                Mix(number);
                break;
            case bool flag:
                Mix(flag ? 1 : 0);
                break;
            case char letter:
                Mix(letter);
                break;
            case double number:
                Mix(BitConverter.DoubleToInt64Bits(number));
                break;
            case Enum member:
                Mix(member.ToString("D"));
                break;
            default:
                RuntimeHelpers.EnsureSufficientExecutionStack();
                AddObject(TypeOf(value), value);
                break;
        }
    }

    private void AddObject(RawType type, object value)
    {
        if (type.IsLeaf)
        {
            Mix(type.Shape.TextOf(value) ?? throw new NotSupportedException("the value has no JSON"));
            return;
        }

        if (type.IsTool)
        {
            return;
        }

        if (type.IsView)
        {
            value = Items.Unwrap(value)!;
            type = TypeOf(value);
        }

        if (type.HasIdentity && !_seen.TryAdd(value, _seen.Count))
        {
            Mix(~_seen[value]);
            return;
        }

        _bytesLeft -= type.NameBytes;
        foreach (var field in type.Fields)
        {
            Add(field.GetValue(value));
        }

        if (type.HasItems && !Items.IsQuery(value) && !Items.IsUnassigned(value))
        {
            AddItems(type, value);
        }
    }

    private void AddItems(RawType type, object items)
    {
        if (Comparers.Of(type.Shape, items) is { } comparer)
        {
            foreach (var setting in ComparerSettings.All(comparer))
            {
                Mix(setting?.GetHashCode() ?? 0);
            }
        }

        var count = 0L;
        var before = _bytesLeft;
        if (items is IDictionary dictionary)
        {
            for (var entries = dictionary.GetEnumerator(); Fits() && entries.MoveNext(); count++)
            {
                Add(entries.Key);
                Add(entries.Value);
            }
        }
        else
        {
            for (var all = ((IEnumerable)items).GetEnumerator(); Fits() && all.MoveNext(); count++)
            {
                Add(all.Current);
            }
        }

        Mix(count);

        // Gives up early if the whole collection would take twice the bytes that are left.
        bool Fits()
        {
            if (count == SampleItems && items is ICollection whole && (before - _bytesLeft) * whole.Count / count > 2 * before)
            {
                _bytesLeft = -1;
            }

            return _bytesLeft >= 0;
        }
    }

    private RawType TypeOf(object value) =>
        _types.TryGetValue(value.GetType(), out var type) ? type : _types[value.GetType()] = new(_root.Of(value.GetType()));
}
