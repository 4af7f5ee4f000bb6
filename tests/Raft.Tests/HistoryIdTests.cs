namespace Wetware.Raft.Tests;

public class HistoryIdTests
{
    private static readonly DateTimeOffset s_now = new(2027, 1, 1, 0, 0, 0, TimeSpan.Zero);

    [Fact]
    public void Only_the_younger_yields_and_only_if_it_began_empty()
    {
        const ulong Undated = ulong.MaxValue;
        var older = HistoryId.New(s_now, ulong.MaxValue);
        var younger = HistoryId.New(s_now.AddMilliseconds(1), 0);
        var recovered = HistoryId.After(younger, s_now.AddDays(1), 0);
        ulong[] all = [Undated, older, younger, recovered];
        var pairs = from own in all from other in all select (own, other);

        Assert.Equal([(older, Undated), (younger, Undated), (younger, older)], pairs.Where(pair => HistoryId.Yields(pair.own, pair.other)));
        Assert.Equal([(recovered, younger)], pairs.Where(pair => HistoryId.Replaces(pair.own, pair.other)));
    }

    [Fact]
    public void The_latest_recovery_of_an_origin_replaces_all_its_other_histories()
    {
        var origin = HistoryId.New(s_now, 0);
        var child = HistoryId.After(origin, s_now.AddDays(1), ulong.MaxValue);
        var withWrongClock = HistoryId.After(child, s_now.AddDays(-1), 0);
        ulong[] all = [origin, child, withWrongClock, HistoryId.After(origin, s_now.AddDays(2), 0)];
        var unrelated = HistoryId.After(HistoryId.New(s_now.AddDays(1), 0), s_now.AddDays(3), 0);
        foreach (var (i, own) in all.Index())
        {
            Assert.Equal(all[..i], all.Append(unrelated).Where(other => HistoryId.Replaces(own, other)));
            Assert.False(HistoryId.Replaces(unrelated, own));
        }
    }
}
