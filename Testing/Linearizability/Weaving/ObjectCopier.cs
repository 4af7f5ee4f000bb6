using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using System.Reflection;
using System.Runtime.CompilerServices;
using Wetware.Linearizability.Values;

namespace Wetware.Linearizability.Weaving;

/// <summary>
/// Copies objects into or out of a <see cref="Sandbox"/>, whose rewritten types differ from the originals: calls, outputs, and delegates
/// with what they capture.
/// </summary>
internal sealed class ObjectCopier(TypeMap types, Twins twins)
{
    private readonly Dictionary<object, object> _copies = [with(ReferenceEqualityComparer.Instance)];

    /// <exception cref="NotSupportedException">
    /// The value cannot be copied, as when it refers to code that was generated at run time.
    /// </exception>
    public object? Copy(object? value)
    {
        try
        {
            return Visit(value);
        }
        catch (Exception failure) when (failure is ArgumentException or InvalidCastException or InsufficientExecutionStackException)
        {
            throw new NotSupportedException(
                $"an object cannot be copied for the rewritten code; create it inside the function that creates the object under test ({failure.Message})",
                failure
            );
        }
        finally
        {
            _copies.Clear();
        }
    }

    private static object RehashSet<T>(ICollection<T> items)
    {
        var all = items.ToArray();
        switch (items)
        {
            case ImmutableHashSet<T> set:
                return set.Clear().Union(all);
            case FrozenSet<T> set:
                return all.ToFrozenSet(set.Comparer);
            case { IsReadOnly: false }:
                items.Clear();
                Array.ForEach(all, items.Add);
                break;
        }

        return items;
    }

    private static object RehashMap<TKey, TValue>(IDictionary<TKey, TValue> items)
        where TKey : notnull =>
        items switch
        {
            ImmutableDictionary<TKey, TValue> map => map.Clear().AddRange([.. map]),
            FrozenDictionary<TKey, TValue> map => map.ToArray().ToFrozenDictionary(map.Comparer),
            _ => RehashSet(items),
        };

    private static object Rehash(object table)
    {
        var contract = table.GetType().GetInterface("IDictionary`2") ?? table.GetType().GetInterface("ISet`1");
        var name = contract?.GenericTypeArguments.Length == 2 ? nameof(RehashMap) : nameof(RehashSet);
        return contract is null
            ? table
            : typeof(ObjectCopier)
                .GetMethod(name, BindingFlags.Static | BindingFlags.NonPublic)!
                .MakeGenericMethod(contract.GenericTypeArguments)
                .Invoke(null, [table])!;
    }

    private object? Visit(object? value)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();
        return value switch
        {
            null or string or int or long or bool => value,
            Type type => types.Of(type),
            MethodInfo { DeclaringType.Assembly.IsDynamic: false } method => types.Of(method),
            MemberInfo { DeclaringType.Assembly.IsDynamic: false } member => types.MemberOf(member),
            TimeProvider time when time == TimeProvider.System => Hooks.ClockHooks.System(),
            _ when value.GetType() is { Name: "ThreadLocal`1" } local && types.Of(local) != local => CopyThreadLocal(value),
            _ when ProxyTypes.IsGenerator(value) => Activator.CreateInstance(types.Of(value.GetType())),
            Delegate function => Delegate.Combine(Array.ConvertAll(function.GetInvocationList(), CopyDelegate)),
            _ when types.LayoutOf(value.GetType()) is { } layout => _copies.GetValueOrDefault(value)
                ?? twins.Of(value)
                ?? (value is Array array ? CopyArray(array, layout.Target) : CopyObject(value, layout)),
            _ => value,
        };
    }

    private Delegate CopyDelegate(Delegate function) =>
        function.Method.DeclaringType is null
            ? Adapt(function)
            : Delegate.CreateDelegate(types.Of(function.GetType()), Visit(function.Target), types.Of(function.Method));

    /// <summary>A compiled expression, such as the matcher of a mock, has no rewritten form. It is called with copies of its arguments.</summary>
    private Delegate Adapt(Delegate compiled)
    {
        var type = types.Of(compiled.GetType());
        if (type == compiled.GetType() || types.Reverse is not { } reverse)
        {
            return compiled;
        }

        var original = compiled.GetType().GetMethod(nameof(Action.Invoke))!;
        var parameters = Array.ConvertAll(original.GetParameters(), one => Expression.Parameter(types.Of(one.ParameterType)));
        var boxed = Expression.NewArrayInit(typeof(object), parameters.Select(static one => Expression.Convert(one, typeof(object))));
        Expression call = Expression.Invoke(Expression.Constant(new Func<object?[], object?>(Call)), boxed);
        var body = original.ReturnType == typeof(void) ? call : Expression.Convert(call, types.Of(original.ReturnType));
        return Expression.Lambda(type, body, parameters).Compile();

        object? Call(object?[] arguments)
        {
            var own = new Twins(twins);
            var copies = (object?[])new ObjectCopier(reverse, own).Copy(arguments)!;
            return new ObjectCopier(types, own).Copy(original.Invoke(compiled, BindingFlags.DoNotWrapExceptions, null, copies, null));
        }
    }

    /// <summary>Its values belong to other threads, and its fields refer to static tables of its own type. So only its factory is copied.</summary>
    private object? CopyThreadLocal(object local)
    {
        var factory = Visit(Shape.FieldsOf(local.GetType()).Select(field => field.GetValue(local)).OfType<Delegate>().FirstOrDefault());
        return Activator.CreateInstance(types.Of(local.GetType()), factory is null ? [true] : [factory, true]);
    }

    private Array CopyArray(Array array, Type target)
    {
        int[] lengths = [.. Enumerable.Range(0, array.Rank).Select(array.GetLength)];
        var (copy, index) = (Array.CreateInstanceFromArrayType(target, lengths), new int[array.Rank]);
        _copies[array] = copy;
        foreach (var item in array)
        {
            copy.SetValue(Visit(item), index);
            for (var rank = array.Rank - 1; rank >= 0 && ++index[rank] == lengths[rank]; rank--)
            {
                index[rank] = 0;
            }
        }

        return copy;
    }

    [SuppressMessage("Usage", "CA1816", Justification = "The original still owns what a finalizer would release.")]
    private object CopyObject(object value, TypeMap.Layout layout)
    {
        if (layout.IsPlainData)
        {
            return RuntimeHelpers.Box(ref Unsafe.As<StrongBox<byte>>(value).Value, layout.Target.TypeHandle)!;
        }

        if (InlineArrays.Is(layout.Target))
        {
            throw new NotSupportedException(
                $"the inline array {layout.Target.Name} holds references, so it cannot be copied for the rewritten code; use an array"
            );
        }

        var copy = _copies[value] = RuntimeHelpers.GetUninitializedObject(layout.Target);
        GC.SuppressFinalize(copy);
        if (layout.HasIdentity && !Shape.IsIn(layout.Target, "System"))
        {
            twins.Add(value, copy);
        }

        foreach (var (from, to) in layout.Fields)
        {
            // Clone a hash table's bucket array, so that the copy does not share it with the original.
            var part = from.GetValue(value);
            var copied = part is int[] numbers && Shape.IsIn(from.DeclaringType!, "System.Collections") ? numbers.Clone() : Visit(part);

            // Keep the original if the copy does not fit the field. That happens in a type that is not rewritten: its fields have the
            // original types, not the rewritten ones.
            to.SetValue(copy, to.FieldType.IsInstanceOfType(copied) ? copied : part);
        }

        return layout.IsHashed ? _copies[value] = Rehash(copy) : copy;
    }
}
