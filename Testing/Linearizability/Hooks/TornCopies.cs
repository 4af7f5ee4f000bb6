using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability.Hooks;

/// <summary>
/// Copies memory in two halves, with a possible thread switch between them. So a concurrent write to the source need not be reported as a
/// data race. A reader that trusts the copy gets a torn value and fails, while a reader that validates it with a version number, as in a
/// seqlock, passes. Invalid and overlapping copies are not split.
/// </summary>
internal static class TornCopies
{
    [Replaces]
    public static void CopyTo<T>(ref Span<T> source, Span<T> target) => InHalves(source, target);

    [Replaces]
    public static void CopyTo<T>(ref ReadOnlySpan<T> source, Span<T> target) => InHalves(source, target);

    [Replaces(typeof(Array))]
    public static void Copy(Array source, Array target, int count)
    {
        if (AreVectors(source, target))
        {
            Copy(source, 0, target, 0, count);
        }
        else
        {
            Array.Copy(source, target, count);
        }
    }

    [Replaces(typeof(Array))]
    public static void Copy(Array source, int from, Array target, int to, int count)
    {
        var half = AreVectors(source, target) && Fits(source.Length, from, count) && Fits(target.Length, to, count) ? count / 2 : 0;
        if (half > 0)
        {
            Array.Copy(source, from, target, to, half);
            Pause();
        }

        Array.Copy(source, from + half, target, to + half, count - half);
    }

    [Replaces(typeof(Buffer))]
    public static void BlockCopy(Array source, int from, Array target, int to, int count)
    {
        var isValid =
            AreVectors(source, target) && Fits(Buffer.ByteLength(source), from, count) && Fits(Buffer.ByteLength(target), to, count);

        // Round the half down to whole elements, so that no element is split.
        var half = isValid ? (count / 2) & -(Buffer.ByteLength(source) / Math.Max(1, source.Length)) : 0;
        if (half > 0)
        {
            Buffer.BlockCopy(source, from, target, to, half);
            Pause();
        }

        Buffer.BlockCopy(source, from + half, target, to + half, count - half);
    }

    private static void InHalves<T>(ReadOnlySpan<T> source, Span<T> target)
    {
        var half = source.Length <= target.Length && !source.Overlaps(target) ? source.Length / 2 : 0;
        if (half > 0)
        {
            source[..half].CopyTo(target);
            Pause();
        }

        source[half..].CopyTo(target[half..]);
    }

    private static bool AreVectors(Array? source, Array? target) =>
        source != target && source?.GetType().IsSZArray == true && target?.GetType().IsSZArray == true;

    private static bool Fits(int length, int start, int count) => start >= 0 && count <= length - start;

    private static void Pause() => Probes.Point(ControlledThread.Current?.Site.Value ?? 0);
}
