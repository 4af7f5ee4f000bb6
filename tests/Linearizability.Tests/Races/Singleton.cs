using System.Collections.Immutable;

namespace Wetware.Linearizability.Tests.Races;

/// <summary>Wrongly expects that the first run of a factory is the one whose result stays.</summary>
internal sealed class Singleton
{
    private readonly Lazy<int> _lazy;
    private ImmutableDictionary<int, int> _table = [];
    private object? _boxed;
    private int _runs;

    public Singleton() => _lazy = new(Next, LazyThreadSafetyMode.PublicationOnly);

    public int Get(string way) =>
        way switch
        {
            "lazy" => _lazy.Value,
            "initializer" => (int)Initialize<object>(ref _boxed, () => Next()),
            "key" => ImmutableInterlocked.GetOrAdd(ref _table, 0, _ => Next()),
            _ => ImmutableInterlocked.GetOrAdd(ref _table, 0, static (_, self) => self.Next(), this),
        };

    private static T Initialize<T>(ref T? target, Func<T> create)
        where T : class => LazyInitializer.EnsureInitialized(ref target, create);

    private int Next() => Interlocked.Increment(ref _runs);
}
