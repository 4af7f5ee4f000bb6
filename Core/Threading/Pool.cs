namespace Wetware.Core.Threading;

/// <summary>The shared <see cref="ObjectPool{T}"/> for a type with a parameterless constructor. Safe for concurrent use.</summary>
internal static class Pool<T>
    where T : class, new()
{
    /// <summary>
    /// The maximum number of objects that are kept: as many as a busy client has calls in progress. Further ones are left to the garbage
    /// collector.
    /// </summary>
    private const int KeptMax = 4096;

    private static readonly ObjectPool<T> s_idle = new(KeptMax);

    /// <summary>An unused object. Return it, or leave it to the garbage collector.</summary>
    public static T Rent() => s_idle.TryRent() ?? new T();

    /// <inheritdoc cref="ObjectPool{T}.Return"/>
    public static void Return(T item) => s_idle.Return(item);
}
