using System.Globalization;

namespace Wetware.Orleans.Tests;

[Long]
public class SampleTests
{
    private const int Increments = 100;

    [Fact]
    public async Task Three_silos_keep_counters_and_reminders_when_one_and_then_all_are_killed()
    {
        using var first = new SampleSilo(null);
        using var second = new SampleSilo(first);
        using var third = new SampleSilo(first);
        SampleSilo[] all = [first, second, third];
        foreach (var silo in all)
        {
            await silo.StartAsync();
        }

        Assert.NotNull(await second.TrySendAsync(HttpMethod.Post, "counters/clock/every/1"));
        var underLoad = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var loads = Task.WhenAll(Enumerable.Range(0, 20).Select(i => CountAsync(all[1 + (i % 2)], $"counters/{i}", underLoad)));
        await Task.WhenAny(underLoad.Task, loads);
        first.Kill();
        var counts = await loads;

        second.Kill();
        third.Kill();
        await Task.WhenAll(all.Select(static silo => silo.StartAsync()));
        foreach (var (i, count) in counts.Index())
        {
            Assert.Equal($"{count}", await first.GetAsync($"counters/{i}"));
        }

        var ticks = await first.GetAsync("counters/clock");
        await Eventually.ReturnsAsync(() => first.GetAsync("counters/clock"), later => later != ticks);
    }

    /// <summary>Each answer exceeds the one before, and counts no more calls than were sent.</summary>
    private static async Task<long> CountAsync(SampleSilo silo, string counter, TaskCompletionSource underLoad)
    {
        var count = 0L;
        for (var sent = 1; count < Increments; sent++)
        {
            Assert.True(sent < 2 * Increments, "most calls fail");
            if (await silo.TrySendAsync(HttpMethod.Post, counter) is not { } answer)
            {
                await silo.GetAsync(counter);
                continue;
            }

            var next = long.Parse(answer, CultureInfo.InvariantCulture);
            Assert.InRange(next, count + 1, sent);
            count = next;
            if (count > Increments / 3)
            {
                underLoad.TrySetResult();
            }
        }

        return count;
    }
}
