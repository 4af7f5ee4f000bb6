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
    private const BindingFlags Any = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    /// <summary>The most items that are taken from an asynchronous stream, which may be endless.</summary>
    private const int StreamItemsMax = 1_000;

    /// <summary>The most awaits for one call. An awaitable may give itself as its result.</summary>
    private const int NestingMax = 8;

    /// <summary>For each type, the function that waits for one of its values and returns the result; null if it cannot be awaited.</summary>
    private readonly ConcurrentDictionary<Type, Func<object, object?>?> _waits = [];

    /// <param name="value">What the operation has returned.</param>
    /// <param name="declared">The operation's return type. A <c>Task</c> has no result for its caller, even if the object has one.</param>
    public object? Finish(object? value, Type declared)
    {
        if (declared == typeof(Task) && value is Task task)
        {
            TaskHooks.Ended(task).GetAwaiter().GetResult();
            return CallResult.Done;
        }

        for (var left = NestingMax; left > 0 && value is not null && _waits.GetOrAdd(value.GetType(), WaitOf) is { } wait; left--)
        {
            value = wait(value);
        }

        return value is IEnumerable items and IEnumerator ? items.Cast<object?>().ToArray() : value;
    }

    private static Func<object, object?>? WaitOf(Type type)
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
            return value => Invoke(asTask, value);
        }

        if (type.IsGenericType && type.GetGenericTypeDefinition() == typeof(FSharpAsync<>))
        {
            return Generic(nameof(Start), type);
        }

        if ((type.GetMethod("GetAwaiter", Any, []) ?? ExtensionOf(type)) is { } getAwaiter)
        {
            return value =>
                Await((getAwaiter.IsStatic ? Invoke(getAwaiter, null, value) : Invoke(getAwaiter, value))!, getAwaiter.ReturnType);
        }

        // A collection that is also a stream is read as a collection.
        return
            !type.IsAssignableTo(typeof(IEnumerable))
            && Array.Find(type.GetInterfaces(), static one => one.Name == "IAsyncEnumerable`1") is { } stream
            ? Generic(nameof(DrainAsync), stream)
            : null;
    }

    /// <summary>An extension method <c>GetAwaiter</c> for exactly this type, in the type's own assembly.</summary>
    private static MethodInfo? ExtensionOf(Type type)
    {
        if (ObjectParts.IsOfLibrary(type) || type.Assembly.IsDynamic || !type.Assembly.IsDefined(typeof(ExtensionAttribute)))
        {
            return null;
        }

        Type?[] owners;
        try
        {
            owners = type.Assembly.GetTypes();
        }
        catch (ReflectionTypeLoadException failure)
        {
            owners = failure.Types;
        }

        var found = owners
            .Where(static owner => owner is { IsAbstract: true, IsSealed: true })
            .SelectMany(static owner => owner!.GetMember("GetAwaiter", BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic))
            .OfType<MethodInfo>()
            .FirstOrDefault(method => method.GetParameters() is [var only] && only.ParameterType.HasSameMetadataDefinitionAs(type));
        return found is { IsGenericMethodDefinition: true } ? found.MakeGenericMethod(type.GenericTypeArguments) : found;
    }

    private static Func<object, object?> Generic(string method, Type source) =>
        typeof(Awaitables)
            .GetMethod(method, BindingFlags.Static | BindingFlags.NonPublic)!
            .MakeGenericMethod(source.GenericTypeArguments)
            .CreateDelegate<Func<object, object?>>();

    private static Task<T> Start<T>(object computation) => FSharpAsync.StartImmediateAsTask((FSharpAsync<T>)computation, null);

    private static async Task<List<T>> DrainAsync<T>(object stream) =>
        await ((IAsyncEnumerable<T>)stream).Take(StreamItemsMax).ToListAsync().ConfigureAwait(false);

    /// <summary>Does what <c>await</c> does. The result is taken in the continuation, because some awaiters need that thread.</summary>
    private static object? Await(object awaiter, Type type)
    {
        var levels = type.GetInterfaces().Prepend(type).ToArray();
        var getResult = levels.Select(static one => one.GetMethod("GetResult", Any, [])).First(static one => one is not null)!;
        var isCompleted = levels.Select(static one => one.GetMethod("get_IsCompleted", Any, [])).First(static one => one is not null)!;
        var result = new Task<object?>(() =>
            getResult.ReturnType == typeof(void) ? Invoke(getResult, awaiter) ?? CallResult.Done : Invoke(getResult, awaiter)
        );
        if (Invoke(isCompleted, awaiter) is true)
        {
            result.RunSynchronously(TaskScheduler.Default);
        }
        else
        {
            ((INotifyCompletion)awaiter).OnCompleted(() => result.RunSynchronously(TaskScheduler.Default));
        }

        return TaskHooks.Ended(result).GetAwaiter().GetResult();
    }

    private static object? Invoke(MethodInfo method, object? target, params object?[] arguments) =>
        method.Invoke(target, BindingFlags.DoNotWrapExceptions, null, arguments, null);
}
