namespace Wetware.Queue.Tests;

/// <summary>The set of keys is exact at any size.</summary>
public sealed class KeySetTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(70_000)]
    public void It_keeps_its_keys_and_a_frozen_copy_while_it_grows(int reserved)
    {
        var all = Enumerable.Range(0, 200_000).Select(i => KeySet.Fingerprint(BitConverter.GetBytes(i))).ToArray();
        var set = new KeySet();
        set.Reserve(reserved);
        Assert.True(all[..60_000].All(set.Add));
        var frozen = set.Freeze();
        Assert.True(all[60_000..].All(key => !set.Contains(key) && set.Add(key)));
        Assert.True(all.All(key => set.Contains(key) && !set.Add(key)));
        var copied = frozen.SelectMany(table => Enumerable.Range(0, table.Length).Select(i => table[i])).Where(key => key != 0);
        Assert.True(copied.Order().SequenceEqual(all[..60_000].Order()));
        set.Release();
    }
}
