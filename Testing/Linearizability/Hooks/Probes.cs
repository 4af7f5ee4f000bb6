using System.Text;
using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability.Hooks;

/// <summary>The calls that are inserted between the instructions of rewritten code.</summary>
internal static class Probes
{
    public static void Point(int site)
    {
        if (ControlledThread.Current is { } thread)
        {
            thread.Scheduler.Point(thread, new(site));
        }
    }

    public static void Loop()
    {
        if (ControlledThread.Current is { } thread)
        {
            thread.Scheduler.Spin(thread, isCertain: false);
        }
    }

    public static void Number(long value)
    {
        if (ControlledThread.Current is { } thread)
        {
            thread.Scheduler.Annotate(thread, value, null);
        }
    }

    public static void Reference(object? value)
    {
        if (ControlledThread.Current is { } thread)
        {
            thread.Scheduler.Annotate(thread, null, value);
        }
    }

    public static void BeginAtomic() => ControlledThread.Current?.AtomicDepth += 1;

    public static void EndAtomic() => ControlledThread.Current?.AtomicDepth -= 1;

    /// <summary>
    /// The collections of the core library cannot be rewritten, so their calls are atomic here. But if a thread reaches one while another is
    /// stopped just before it, nothing keeps them apart.
    /// </summary>
    public static void Collection(object? receiver, int site)
    {
        if (ControlledThread.Current is not { AtomicDepth: 0 } thread)
        {
            return;
        }

        var here = new SiteId(site);
        foreach (var other in thread.Scheduler.Threads)
        {
            if (
                receiver is not null
                && other.Collection == receiver
                && (here.IsWrite || other.Site.IsWrite)
                && IsUnsafe(receiver.GetType())
            )
            {
                thread.Scheduler.Fail(new CollectionRaceException(receiver.GetType(), (other, other.Site), (thread, here)));
            }
        }

        thread.Collection = receiver;
        thread.Scheduler.Point(thread, here);
        thread.Collection = null;
    }

    /// <summary>An exception in a bare continuation would end the process.</summary>
    public static Action Guard(Action continuation) =>
        () =>
        {
            try
            {
                continuation();
            }
            catch (Exception failure) when (ControlledThread.Current is { } thread)
            {
                thread.Scheduler.Fail(failure);
            }
        };

    /// <summary>Adds a point after a function, where the library that has called it is about to publish its result.</summary>
    public static Func<TResult>? Factory<TResult>(Func<TResult>? create, int site) => create is null ? null : () => Publish(create(), site);

    public static Func<T, TResult>? Factory<T, TResult>(Func<T, TResult>? create, int site) =>
        create is null ? null : key => Publish(create(key), site);

    public static Func<T1, T2, TResult>? Factory<T1, T2, TResult>(Func<T1, T2, TResult>? create, int site) =>
        create is null ? null : (key, argument) => Publish(create(key, argument), site);

    private static T Publish<T>(T result, int site)
    {
        Point(site);
        return result;
    }

    private static bool IsUnsafe(Type type) => type.Namespace == "System.Collections.Generic" || type == typeof(StringBuilder);
}
