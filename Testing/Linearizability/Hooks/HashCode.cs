using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability.Hooks;

/// <summary>Replaces System.HashCode in rewritten code, because the seed of that type differs between processes.</summary>
internal struct HashCode
{
    private ulong _state;

    public static int Combine<T1>(T1 a) => Combine(a, 0);

    public static int Combine<T1, T2>(T1 a, T2 b)
    {
        var hash = default(HashCode);
        hash.Add(a);
        hash.Add(b);
        return hash.ToHashCode();
    }

    public static int Combine<T1, T2, T3>(T1 a, T2 b, T3 c) => Combine(Combine(a, b), c);

    public static int Combine<T1, T2, T3, T4>(T1 a, T2 b, T3 c, T4 d) => Combine(Combine(a, b), c, d);

    public static int Combine<T1, T2, T3, T4, T5>(T1 a, T2 b, T3 c, T4 d, T5 e) => Combine(Combine(a, b), c, d, e);

    public static int Combine<T1, T2, T3, T4, T5, T6>(T1 a, T2 b, T3 c, T4 d, T5 e, T6 f) => Combine(Combine(a, b), c, d, e, f);

    public static int Combine<T1, T2, T3, T4, T5, T6, T7>(T1 a, T2 b, T3 c, T4 d, T5 e, T6 f, T7 g) =>
        Combine(Combine(a, b), c, d, e, f, g);

    public static int Combine<T1, T2, T3, T4, T5, T6, T7, T8>(T1 a, T2 b, T3 c, T4 d, T5 e, T6 f, T7 g, T8 h) =>
        Combine(Combine(a, b), c, d, e, f, g, h);

    public void Add<T>(T value) => _state = Mix(_state, value is null ? 0 : EntropyHooks.OfVariable(ref value));

    public void Add<T>(T value, IEqualityComparer<T>? comparer) =>
        Add(value is null ? 0 : EntropyHooks.GetHashCode(comparer ?? EqualityComparer<T>.Default, value));

    public void AddBytes(ReadOnlySpan<byte> bytes)
    {
        foreach (var one in bytes)
        {
            Add(one);
        }
    }

    public readonly int ToHashCode()
    {
        // The seed ~s gives the bitwise inverse of the hashes that the seed s gives. So a test that compares these two seeds changes every
        // bit of every hash, and finds code that depends on any of them.
        var seed = VirtualHost.Current?.HashSeed ?? 0;
        return (int)Mix(Mix(_state, seed ^ (seed >> 31)), 0) ^ (seed >> 31);
    }

    private static ulong Mix(ulong state, int value) => ulong.RotateLeft(((state + 1) ^ (uint)value) * 0x9E3779B97F4A7C15UL, 32);
}
