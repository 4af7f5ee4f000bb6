using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Wetware.Linearizability.Values;

/// <summary>Reads inline arrays and fixed buffers, of which reflection sees only the first item.</summary>
internal static class InlineArrays
{
    public static bool Is(Type type) =>
        type.IsValueType && (type.IsDefined(typeof(InlineArrayAttribute)) || type.IsDefined(typeof(UnsafeValueTypeAttribute)));

    public static Func<object, object?[]> ReaderOf(Type array, Type item) =>
        typeof(InlineArrays)
            .GetMethod(nameof(Read), BindingFlags.Static | BindingFlags.NonPublic)!
            .MakeGenericMethod(array, item)
            .CreateDelegate<Func<object, object?[]>>();

    private static object?[] Read<TArray, TItem>(object boxed)
        where TArray : struct
    {
        ref var first = ref Unsafe.As<TArray, TItem>(ref Unsafe.Unbox<TArray>(boxed));
        return [.. MemoryMarshal.CreateReadOnlySpan(ref first, Unsafe.SizeOf<TArray>() / Unsafe.SizeOf<TItem>())];
    }
}
