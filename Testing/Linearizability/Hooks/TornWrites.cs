using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability.Hooks;

/// <summary>
/// Stores a struct that is wider than a word in parts, with a possible thread switch between them. So a reader that trusts the value can
/// see it torn and fail, while a reader that checks a version afterwards, as with a seqlock, passes.
/// </summary>
internal static class TornWrites
{
    /// <summary>The maximum number of parts into which a store is split. For a struct with more words, a part has several words.</summary>
    private const int PartsMax = 4;

    public static void Store<T>(ref T target, T value, int site)
        where T : allows ref struct
    {
        var words = (Unsafe.SizeOf<T>() + IntPtr.Size - 1) / IntPtr.Size;
        if (words < 2 || typeof(T).IsByRefLike || ControlledThread.Current is not { } thread)
        {
            target = value;
            return;
        }

        var parts = Math.Min(words, PartsMax);

        // Sometimes store the parts in reverse. Rewritten code loads a struct in one step, but a real load can overlap a store, and see the
        // old first word and the new second word. Only a reversed store exposes that combination. Stores in packages are never reversed: a
        // package may rely on the first word being stored first, as protobuf-net does with the array and the length of a list.
        var isReversed = thread.Scheduler.Host.NextSeed() % 2 == 1 && thread.Scheduler.Observer?.IsUsers(new(site)) != false;
        for (var stored = 0; stored < parts; stored++)
        {
            if (stored > 0)
            {
                thread.Scheduler.Point(thread, new(site));
            }

            var part = isReversed ? parts - 1 - stored : stored;
            var start = words * part / parts * IntPtr.Size;
            Copy(ref value, ref target, start, Math.Min(words * (part + 1) / parts * IntPtr.Size, Unsafe.SizeOf<T>()) - start);
        }
    }

    public static void StoreElement<T>(T[] array, nint index, T value, int site)
    {
        if (typeof(T).IsValueType)
        {
            Store(ref array[index], value, site);
        }
        else
        {
            array[index] = value;
        }
    }

    /// <summary>
    /// Copies a byte range of a struct. If the struct contains references, all words are copied as references. That is safe for the other
    /// words too, because the garbage collector cannot interrupt the runtime's copy routine.
    /// </summary>
    private static void Copy<T>(ref T from, ref T to, int start, int bytes)
        where T : allows ref struct
    {
        ref var source = ref Unsafe.Add(ref Unsafe.As<T, byte>(ref from), start);
        ref var target = ref Unsafe.Add(ref Unsafe.As<T, byte>(ref to), start);
        if (RuntimeHelpers.IsReferenceOrContainsReferences<T>())
        {
            MemoryMarshal
                .CreateSpan(ref Unsafe.As<byte, object>(ref source), bytes / IntPtr.Size)
                .CopyTo(MemoryMarshal.CreateSpan(ref Unsafe.As<byte, object>(ref target), bytes / IntPtr.Size));
        }
        else
        {
            Unsafe.CopyBlockUnaligned(ref target, ref source, (uint)bytes);
        }
    }
}
