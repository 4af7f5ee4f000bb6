using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Wetware.Linearizability.Races;
using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability.Hooks;

/// <summary>
/// Probes (calls that are inserted into rewritten code) that tell the race detector which elements of an array or a span the next call
/// uses.
/// </summary>
internal static class MemoryProbes
{
    [SuppressMessage("Maintainability", "CA1517", Justification = "Rewritten code calls it for the conversion.")]
    public static ReadOnlySpan<T> WidenSpan<T>(Span<T> span) => span;

    [SuppressMessage("Maintainability", "CA1517", Justification = "Rewritten code calls it for the conversion.")]
    public static ReadOnlyMemory<T> WidenMemory<T>(Memory<T> memory) => memory;

    public static int LengthOfSpan<T>(ReadOnlySpan<T> span) => span.Length;

    public static int LengthOfMemory<T>(ReadOnlyMemory<T> memory) => memory.Length;

    /// <summary>
    /// Returns a reference to the span's first byte. The caller stores it in a pinned local, which pins the span's memory.
    /// </summary>
    public static ref byte Pin<T>(ReadOnlySpan<T> span) => ref Unsafe.As<T, byte>(ref MemoryMarshal.GetReference(span));

    public static void OfSpan<T>(ReadOnlySpan<T> span, int count, Use use)
    {
        if (Math.Min(count, span.Length) is > 0 and var used && ControlledThread.Current is { } thread)
        {
            RaceDetector
                .Of(thread)
                ?.Prepare(thread, new Extent(null, Extent.AddressOf(ref Pin(span)), (long)used * Unsafe.SizeOf<T>()), use);
        }
    }

    public static void OfMemory<T>(ReadOnlyMemory<T> memory, int count, Use use)
    {
        // Skip memory that a MemoryManager owns: asking the manager for its array would run code that the test has not called.
        if (
            !MemoryMarshal.TryGetMemoryManager<T, System.Buffers.MemoryManager<T>>(memory, out _)
            && MemoryMarshal.TryGetArray(memory, out var segment)
        )
        {
            OfArray(segment.Array, segment.Offset, Math.Min(count, segment.Count), use);
        }
    }

    public static void OfArray(Array? array, int start, int count, Use use)
    {
        if (array is not null && ControlledThread.Current is { } thread && Extent.Of(array, start, count) is { } extent)
        {
            RaceDetector.Of(thread)?.Prepare(thread, extent, use);
        }
    }

    /// <summary>Like OfArray, but with a range in bytes, as <see cref="Buffer"/> takes it.</summary>
    public static void OfBytes(Array? array, int start, int count, Use use)
    {
        if (array is not null && count > 0 && ControlledThread.Current is { } thread)
        {
            RaceDetector.Of(thread)?.Prepare(thread, new Extent(array, start, count), use);
        }
    }
}
