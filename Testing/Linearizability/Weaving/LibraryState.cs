using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using Wetware.Linearizability.Races;
using Wetware.Linearizability.Values;

namespace Wetware.Linearizability.Weaving;

/// <summary>Says which objects of the base library a <see cref="StaticSnapshot"/> can restore.</summary>
internal static class LibraryState
{
    /// <summary>Whether a type of the base library has all its state in its fields. Others, such as a stream or a task, are left alone.</summary>
    public static bool IsPlain(Type type) =>
        type.IsValueType
        || Shape.IsIn(type, "System.Collections")
        || (type.DeclaringType ?? type).Name
            is "Lazy`1"
                or "LazyHelper"
                or "StrongBox`1"
                or "Closure"
                or "StringBuilder"
                or "Random"
                or "SemaphoreSlim"
        || typeof(ITuple).IsAssignableFrom(type);

    /// <summary>Whether a signal, such as an event or a token source, has been set. Null if the object is not a signal.</summary>
    public static bool? IsSet(object one) =>
        one switch
        {
            CancellationTokenSource source => source.IsCancellationRequested,
            ManualResetEventSlim signal => signal.IsSet,
            CountdownEvent countdown => countdown.IsSet,
            _ when one.GetType() is { Name: "TaskCompletionSource" or "TaskCompletionSource`1" } type => (
                type.GetProperty(nameof(TaskCompletionSource.Task))?.GetValue(one) as Task
            )?.IsCompleted,
            _ => null,
        };

    /// <summary>Whether the object cannot be restored, and its owner may then not fit it any more.</summary>
    public static bool HasHiddenState(object one) =>
        one is not (MemberInfo or Lock or ReaderWriterLockSlim or Task { IsCompleted: true })
        && one.GetType() is var type
        && type != typeof(object)
        && !IsPlain(type)
        && ThreadSafety.IsBaseLibrary(type.Assembly)
        && type.Name != "AsyncLocal`1"
        && !type.Name.StartsWith('<')
        && (type.Name == "ConditionalWeakTable`2" || ThreadSafety.Of(type) == Safety.Unsafe);

    /// <summary>Whether the object consists of settings, which code often makes at its first use.</summary>
    public static bool IsSettings(object one) =>
        one
            is HttpClient
                or NumberFormatInfo { IsReadOnly: false }
                or DateTimeFormatInfo { IsReadOnly: false }
                or CultureInfo { IsReadOnly: false }
        || one.GetType().Namespace == "System.Net.Http.Headers";

    /// <summary>Whether a field of such an object is restored. An HttpClient's source of cancellation cannot be.</summary>
    public static bool IsSetting(FieldInfo field) => field.FieldType != typeof(CancellationTokenSource);

    /// <summary>
    /// Whether threads may share the object, and it has state that is not restored, as a CookieContainer has. Telemetry and metadata do not
    /// count, because no result depends on what a run leaves in them.
    /// </summary>
    public static bool HasSharedState(object one) =>
        one.GetType() is var type
        && ThreadSafety.IsBaseLibrary(type.Assembly)
        && !IsPlain(type)
        && type.Namespace is not ("System.Diagnostics.Metrics" or "System.Reflection")
        && one is not System.Diagnostics.ActivitySource
        && (type.Namespace != "System.Globalization" || IsSettings(one))
        && (one is System.Text.Encoding { IsReadOnly: false } || ThreadSafety.Of(type) is Safety.Synchronized or Safety.Unverified);
}
