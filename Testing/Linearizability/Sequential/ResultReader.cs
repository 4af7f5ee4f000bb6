using System.Collections;
using System.Collections.Concurrent;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using Wetware.Linearizability.Hooks;
using Wetware.Linearizability.Scheduling;
using Wetware.Linearizability.Values;
using Wetware.Linearizability.Weaving;

namespace Wetware.Linearizability.Sequential;

/// <summary>Makes a call, and turns its outcome into a <see cref="CallResult"/>. Safe for concurrent use.</summary>
internal sealed class ResultReader
{
    /// <summary>The most objects of one result whose content is compared. Of further ones, only the type is.</summary>
    private const int ObjectsMax = 500;

    private readonly ConcurrentDictionary<Type, Shape> _shapes = [];

    /// <summary>The result of a call that has no value.</summary>
    public static CallResult Done { get; } = new("ok");

    /// <summary>Waits for a task or a value task, and runs a lazy query, because all that is part of the call.</summary>
    public static object? Complete<T>(T result)
    {
        if (typeof(T).Name is "ValueTask" or "ValueTask`1")
        {
            return Await((Task)typeof(T).GetMethod(nameof(ValueTask.AsTask))!.Invoke(result, null)!, typeof(T).IsGenericType);
        }

        return result is Task task ? Await(task, typeof(T).IsGenericType) : Enumerate(result);
    }

    public CallResult Call(Func<object?, object?[], object?> operation, object? system, object?[] arguments)
    {
        object? value;
        try
        {
            value = operation(system, arguments);
        }
        catch (Exception thrown)
            when (thrown is not (RunAbortedException or ThreadInterruptedException) && !FailedAssertions.IsAssertion(thrown.GetType()))
        {
            return new($"throws {thrown.GetType().Name}");
        }

        if (value is null or CallResult || Shape.IsScalar(value.GetType()))
        {
            return value as CallResult ?? new(Show(value, []));
        }

        return new(Read(value), value, ShapeOf(value).Equality == Equality.Identity);
    }

    /// <summary>Whether the returned value has another content by now, as a reference into the object under test may.</summary>
    public bool HasChanged(CallResult result) => result.Value is { } value && Read(value) != result.Text;

    private static object? Await(Task task, bool hasResult)
    {
        TaskHooks.Ended(task).GetAwaiter().GetResult();
        return hasResult ? Enumerate(task.GetType().GetProperty(nameof(Task<>.Result))!.GetValue(task)) : Done;
    }

    private static object? Enumerate(object? value)
    {
        if (value is not (IEnumerable items and IEnumerator))
        {
            return value;
        }

        return items.Cast<object?>().ToArray();
    }

    private Shape ShapeOf(object value) => _shapes.GetOrAdd(value.GetType(), static type => new(type));

    private string Read(object value)
    {
        Probes.BeginAtomic();
        try
        {
            return Show(value, new(ReferenceEqualityComparer.Instance));
        }
        catch (InvalidOperationException)
        {
            // A collection of the object under test was changed meanwhile, or is disposed.
            return "unreadable";
        }
        finally
        {
            Probes.EndAtomic();
        }
    }

    /// <summary>Unlike <see cref="ValueText"/>, it shortens nothing, sorts sets, and ignores the ToString of the user's types.</summary>
    /// <param name="value">A part of a result.</param>
    /// <param name="seen">The objects so far, each with whether it contains the value.</param>
    private string Show(object? value, Dictionary<object, bool> seen)
    {
        switch (value)
        {
            case null or bool:
                return ValueText.Of(value);
            case string or StringBuilder:
                return $"\"{value}\"";
            case IFormattable plain when value is Enum || Shape.IsIn(value.GetType(), "System"):
                return plain.ToString(value is DateTime or DateTimeOffset or TimeOnly ? "O" : null, CultureInfo.InvariantCulture);
        }

        var name = value is ITuple ? "" : Site.Plain(value.GetType().Name);
        if (seen.Count >= ObjectsMax || seen.GetValueOrDefault(value))
        {
            return name;
        }

        seen[value] = true;
        var shape = ShapeOf(value);
        var isOfLibrary = Shape.IsIn(value.GetType(), "System") || value is Exception or Delegate;
        var text = shape.Equality switch
        {
            Equality.Items when shape.IsDefault(value) => "default",
            Equality.Items when shape.IsUnordered => $"[{string.Join(", ", Each(shape.ItemsOf(value)).Order(StringComparer.Ordinal))}]",
            Equality.Items => $"[{string.Join(", ", Each(shape.ItemsOf(value).Concat(shape.MembersOf(value))))}]",
            Equality.Own or Equality.Document when isOfLibrary => shape.TextOf(value),
            Equality.Identity when isOfLibrary => name,
            _ => $"{name}({string.Join(", ", Each(shape.ValuesOf(value)))})",
        };
        seen[value] = false;
        return text;

        IEnumerable<string> Each(IEnumerable<object?> parts) => parts.Select(part => Show(part, seen));
    }
}
