using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using Microsoft.FSharp.Control;
using Wetware.Linearizability.Hooks;

namespace Wetware.Linearizability.Sequential;

/// <summary>Finishes a call: awaits what it has returned, and runs a lazy query. Safe for concurrent use.</summary>
internal sealed class Awaitables
{
    /// <summary>The most items that are taken from an asynchronous stream or an enumerator, which may be endless.</summary>
    private const int StreamItemsMax = 1_000;

    /// <summary>The most awaits for one call. An awaitable may give itself as its result.</summary>
    private const int NestingMax = 8;

    /// <summary>For each type, the function that waits for one of its values and returns the result; null if it cannot be awaited.</summary>
    private readonly ConcurrentDictionary<Type, Func<object, object?>?> _waits = [];

    /// <summary>The type that remains when all awaits are done.</summary>
    public static Type ResultTypeOf(Type declared, Assembly test)
    {
        for (var left = NestingMax; left > 0; left--)
        {
            if (IsOfFSharp(declared))
            {
                declared = declared.GenericTypeArguments[0];
            }
            else if (Patterns.MethodOf(declared, "GetAwaiter", test) is { } getAwaiter)
            {
                declared = Patterns.MemberOf(getAwaiter.ReturnType, "GetResult")?.ReturnType ?? declared;
            }
            else
            {
                break;
            }
        }

        return declared;
    }

    /// <param name="value">What the operation has returned.</param>
    /// <param name="declared">The operation's return type. A <c>Task</c> has no result for its caller, even if the object has one.</param>
    /// <param name="test">The assembly of the operation, whose extension methods count.</param>
    public object? Finish(object? value, Type declared, Assembly test)
    {
        if (declared == typeof(Task) && value is Task task)
        {
            TaskHooks.Ended(task).GetAwaiter().GetResult();
            return CallResult.Done;
        }

        for (var left = NestingMax; left > 0 && value is not (null or CallResult) && WaitFor(value, test) is { } wait; left--)
        {
            value = wait(value);
        }

        return value is IEnumerable items and IEnumerator ? items.Cast<object?>().ToArray() : value;
    }

    private static bool IsOfFSharp(Type type) => type.IsGenericType && type.GetGenericTypeDefinition() == typeof(FSharpAsync<>);

    private static Task<T> Start<T>(object computation) => FSharpAsync.StartImmediateAsTask((FSharpAsync<T>)computation, null);

    private static List<object?> Drain(IEnumerator enumerator)
    {
        using var disposal = enumerator as IDisposable;
        var items = new List<object?>();
        while (items.Count < StreamItemsMax && enumerator.MoveNext())
        {
            items.Add(enumerator.Current);
        }

        return items;
    }

    /// <summary>Does what <c>await</c> does. The result is taken in the continuation, because some awaiters need that thread.</summary>
    private static object? Await(object awaiter, MethodInfo isCompleted, MethodInfo getResult)
    {
        var result = new Task<object?>(() =>
            Patterns.Call(getResult, awaiter) ?? (getResult.ReturnType == typeof(void) ? CallResult.Done : null)
        );
        if (Patterns.Call(isCompleted, awaiter) is true)
        {
            result.RunSynchronously(TaskScheduler.Default);
        }
        else
        {
            ((INotifyCompletion)awaiter).OnCompleted(() => result.RunSynchronously(TaskScheduler.Default));
        }

        return TaskHooks.Ended(result).GetAwaiter().GetResult();
    }

    private Func<object, object?>? WaitFor(object value, Assembly test) =>
        _waits.GetOrAdd(value.GetType(), static (type, with) => with.Self.WaitOf(type, with.Test), (Self: this, Test: test));

    private Func<object, object?>? WaitOf(Type type, Assembly test)
    {
        if (type.IsAssignableTo(typeof(Task)))
        {
            var result = type.GetProperty(nameof(Task<>.Result));
            return task =>
            {
                TaskHooks.Ended((Task)task).GetAwaiter().GetResult();
                return result is null || result.PropertyType.Name == "VoidTaskResult" ? CallResult.Done : result.GetValue(task);
            };
        }

        if (type.Namespace == typeof(ValueTask).Namespace && type.GetMethod(nameof(ValueTask.AsTask)) is { } asTask)
        {
            return value => Patterns.Call(asTask, value);
        }

        if (IsOfFSharp(type))
        {
            return typeof(Awaitables)
                .GetMethod(nameof(Start), BindingFlags.Static | BindingFlags.NonPublic)!
                .MakeGenericMethod(type.GenericTypeArguments)
                .CreateDelegate<Func<object, object?>>();
        }

        if (
            Patterns.MethodOf(type, "GetAwaiter", test) is { } getAwaiter
            && Patterns.MemberOf(getAwaiter.ReturnType, "get_IsCompleted") is { } isCompleted
            && Patterns.MemberOf(getAwaiter.ReturnType, "GetResult") is { } getResult
        )
        {
            return value => Await(Patterns.Call(getAwaiter, value)!, isCompleted, getResult);
        }

        // A collection that is also a stream is read as a collection.
        return type.IsAssignableTo(typeof(IEnumerable)) ? null : DrainOf(type, test);
    }

    /// <summary>Reads a stream or an enumerator into a list; null for any other type.</summary>
    private Func<object, object?>? DrainOf(Type type, Assembly test)
    {
        var getEnumerator = Patterns.MethodOf(type, "GetAsyncEnumerator", test);
        var enumerator = getEnumerator?.ReturnType ?? type;
        if (Patterns.MemberOf(enumerator, "MoveNextAsync") is { } moveNext && Patterns.MemberOf(enumerator, "get_Current") is { } current)
        {
            var dispose = Patterns.MemberOf(enumerator, "DisposeAsync");
            return value => DrainStream(getEnumerator is null ? value : Patterns.Call(getEnumerator, value)!, moveNext, current, dispose);
        }

        if (type.IsAssignableTo(typeof(IEnumerator)))
        {
            return static value => Drain((IEnumerator)value);
        }

        // ObjectParts reads the type's own GetEnumerator, together with its other members.
        return Patterns.MethodOf(type, "GetEnumerator", test) is { IsStatic: true } extension && Patterns.ItemsBy(extension) is { } items
            ? value => Drain(items(value).GetEnumerator())
            : null;

        List<object?> DrainStream(object source, MethodInfo next, MethodInfo item, MethodInfo? end)
        {
            var all = new List<object?>();
            try
            {
                while (all.Count < StreamItemsMax && Finish(Patterns.Call(next, source), next.ReturnType, test) is true)
                {
                    all.Add(Patterns.Call(item, source));
                }
            }
            catch (Exception failure) when (end is not null && failure is not Scheduling.RunAbortedException)
            {
                Finish(Patterns.Call(end, source), end.ReturnType, test);
                throw;
            }

            if (end is not null)
            {
                Finish(Patterns.Call(end, source), end.ReturnType, test);
            }

            return all;
        }
    }
}
