using System.Text;
using Wetware.Protocol.Queues;

namespace Wetware.Queue.Tests;

/// <summary>Queries about keys. <see cref="ModelTests"/> covers their changes.</summary>
public class KeyTests
{
    private readonly Replica _replica = new();

    [Fact]
    public void Keys_are_listed_by_prefix_in_pages()
    {
        foreach (var key in new[] { "b/2", "a", "b/1", "b/10", "c", "b" })
        {
            Put(key, new byte[100]);
        }

        Assert.Equal(["b/1", "b/10", "b/2"], List("b/", bytesMax: 0));
        Assert.Equal(["b/1", "b/10", "b/2"], List("b/", bytesMax: 1));
        Assert.Equal(["a", "b", "b/1", "b/10", "b/2", "c"], List("", bytesMax: 250));
        Assert.Empty(List("d", bytesMax: 0));
    }

    [Fact]
    public void Changes_continue_at_the_next_revision_and_never_divide_one()
    {
        Put("x/1", [1]);
        _replica.Do(
            QueueCommand.Transact(QueueOperation.Put(Bytes("x/1"), new byte[] { 2 }), QueueOperation.Put(Bytes("x/2"), new byte[] { 2 }))
        );
        Put("y", [3]);
        _replica.Do(QueueCommand.Transact(QueueOperation.Delete(Bytes("x/1"))));

        var seen = new List<string>();
        var next = 1UL;
        for (var pages = 0; next <= _replica.Machine.Revision; pages++)
        {
            Assert.True(pages < 5, "the pages end");
            var page = _replica.Ask(QueueQuery.Changes(Bytes("x/"), next, bytesMax: 1));
            seen.Add(string.Join(' ', page.Keys.Select(key => $"{ModelKeys.Text(key.Key)}@{key.Revision}")));
            next = page.Revision;
        }

        Assert.Equal(["x/1@1", "x/1@2 x/2@2", "x/1@4"], seen.Where(static page => page.Length > 0));
    }

    [Fact]
    public void A_watcher_that_was_away_for_too_long_learns_it()
    {
        var value = new byte[QueueLimits.ValueBytesMax];
        for (var written = 0L; written <= QueueLimits.ChangeBytesMax; written += value.Length)
        {
            Put("k", value);
        }

        Assert.Equal(QueueStatus.Compacted, _replica.Ask(QueueQuery.Changes(default, 1)).Status);
        Assert.Equal(QueueStatus.Ok, _replica.Ask(QueueQuery.Changes(default, 3)).Status);

        // A restarted replica knows only the changes since then.
        _replica.Reincarnate();
        Assert.Equal(QueueStatus.Compacted, _replica.Ask(QueueQuery.Changes(default, 3)).Status);
        Assert.Equal(QueueStatus.Ok, _replica.Ask(QueueQuery.Changes(default, _replica.Machine.Revision + 1)).Status);
    }

    private static byte[] Bytes(string key) => Encoding.UTF8.GetBytes(key);

    private void Put(string key, byte[] value) =>
        Assert.Equal(QueueStatus.Ok, _replica.Do(QueueCommand.Transact(QueueOperation.Put(Bytes(key), value))).Status);

    private List<string> List(string prefix, int bytesMax)
    {
        var keys = new List<string>();
        while (true)
        {
            var after = keys.Count == 0 ? [] : Bytes(keys[^1]);
            var page = _replica.Ask(QueueQuery.List(Bytes(prefix), after, bytesMax));
            keys.AddRange(page.Keys.Select(static key => ModelKeys.Text(key.Key)));
            if (page.IsLast)
            {
                return keys;
            }
        }
    }
}
