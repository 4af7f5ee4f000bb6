namespace Wetware.Core.Tests;

public sealed class LruCacheTests
{
    private readonly LruCache<char, int> _cache = new(capacity: 10);

    private string Keys => string.Concat("abcd".Where(key => _cache.TryGet(key, out _)));

    [Fact]
    public void The_least_recently_used_entries_make_room()
    {
        _cache.Set('a', 1, weight: 3);
        _cache.Set('b', 2, weight: 3);
        _cache.Set('c', 3, weight: 4);
        Assert.True(_cache.TryGet('a', out _));
        _cache.Set('d', 4, weight: 5);
        Assert.Equal(("ad", 8L), (Keys, _cache.Weight));
    }

    [Fact]
    public void A_new_value_replaces_the_old_one_and_its_weight()
    {
        _cache.Set('a', 1, weight: 9);
        _cache.Set('b', 2, weight: 1);
        _cache.Set('a', 3, weight: 2);
        Assert.True(_cache.TryGet('a', out var value));
        Assert.Equal((3, "ab", 3L), (value, Keys, _cache.Weight));
    }

    [Fact]
    public void An_entry_beyond_the_capacity_is_not_kept()
    {
        _cache.Set('a', 1, weight: 11);
        Assert.Equal(("", 0L), (Keys, _cache.Weight));
    }
}
