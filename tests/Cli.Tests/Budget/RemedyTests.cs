using System.Net;
using System.Security.Cryptography;
using Wetware.Cli.Tests.Disks;
using Wetware.Cli.Tests.Programs;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Cli.Tests.Budget;

/// <summary>Each remedy of the manual fits into the room that a node has kept.</summary>
[Long]
public sealed class RemedyTests : IDisposable
{
    private readonly Folder _folder = new();
    private readonly byte[] _payload = RandomNumberGenerator.GetBytes(1 << 20);

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Three_nodes_with_disks_that_are_four_fifths_full_are_repaired_recovered_and_purged()
    {
        const int Messages = 400;
        using SmallDisk a = new(_folder.File("a"), 700),
            b = new(_folder.File("b"), 700),
            c = new(_folder.File("c"), 700);
        using var first = SmallNode.On(a, "a");
        await first.StartAsync();
        using WwNode second = SmallNode.On(b, "b", first.Address),
            third = SmallNode.On(c, "c", first.Address);
        await Task.WhenAll(second.StartAsync(), third.StartAsync());
        await Patience.Until(first.StatusAsync, static status => status is { Voters.Length: 3 }, "three voters");
        await PublishAsync(first, "jobs", Messages);
        await AssertHasAsync(third, Messages);
        foreach (var disk in new[] { a, b, c })
        {
            await disk.FillAsync(Limit, freeBytes: 140 << 20);
        }

        third.Kill();
        c.MakeRoom();
        Array.ForEach(Directory.GetFiles(Path.Combine(third.Data, "log"), "*.snapshot"), File.Delete);
        await third.StartAsync();
        Assert.Contains("the files of its damaged log are deleted", third.Log.ToString(), StringComparison.Ordinal);
        await AssertHasAsync(third, Messages);

        Array.ForEach([first, second, third], static node => node.Kill());
        (await Ww.RunAsync("recover", "--data", first.Data, "--yes")).Succeeded();
        await first.StartAsync();
        await AssertHasAsync(first, Messages);
        Directory.Delete(Directory.GetDirectories(first.Data, "log.before-*").Single(), recursive: true);
        await Remedies.FollowAsync(first);
    }

    [Fact]
    public async Task A_recovery_without_room_says_what_it_needs_and_leaves_nothing()
    {
        using var disk = new SmallDisk(_folder.File("disk"), 400);
        using var node = SmallNode.On(disk);
        await node.StartAsync();
        await PublishAsync(node, "jobs", 20);
        node.Kill();

        // Opening the log frees the unwritten end of its segment, which would be enough.
        (await Ww.RunAsync("recover", "--data", node.Data, "--dry-run")).Succeeded();
        var entries = Directory.GetFileSystemEntries(node.Data);
        Array.ForEach(Directory.GetFiles(Path.Combine(node.Data, "log"), "*.tmp"), File.Delete);
        await disk.FillAsync(Limit);

        (await Ww.RunAsync("recover", "--data", node.Data, "--yes")).Complained(1, "the recovery needs", "nothing was changed");

        Assert.Equal(entries.Order(StringComparer.Ordinal), Directory.GetFileSystemEntries(node.Data).Order(StringComparer.Ordinal));
        disk.MakeRoom();
        (await Ww.RunAsync("recover", "--data", node.Data, "--yes")).Succeeded();
        await node.StartAsync();
        await AssertHasAsync(node, 20);
    }

    [Theory]
    [InlineData("", false)]
    [InlineData("letters", false)]
    [InlineData("letters", true)]
    public async Task Messages_fail_and_are_retried_under_an_alarm(string deadLetters, bool isOfMemory)
    {
        const int Messages = 30;
        using var disk = new SmallDisk(_folder.File("disk"), isOfMemory ? 900 : 400);
        using var node = SmallNode.On(disk);
        await node.StartAsync();
        await using var flood = new Flood(node, seed: 1, number: 0);
        var queues = (await flood.ConnectAsync()).Queues;
        await queues.OpenAsync("letters", default, Limit);
        var jobs = await queues.OpenAsync("jobs", new(AttemptsMax: 1) { DeadLetters = deadLetters }, Limit);
        await jobs.PublishBatchAsync([.. Enumerable.Repeat((ReadOnlyMemory<byte>)new byte[50_000], Messages)], cancellationToken: Limit);
        if (isOfMemory)
        {
            await flood.UntilRefusedAsync(() => CommandFloods.All["timed messages"](flood));
        }

        await Assert.ThrowsAnyAsync<WetwareException>(() => PublishAsync(node, "filler", 400));

        await foreach (var lease in jobs.ConsumeAsync(new() { Prefetch = 1 }, Limit).Take(Messages))
        {
            await lease.FailAsync(new string('e', QueueLimits.ErrorBytesMax), cancellationToken: Limit);
        }

        var letters = (await Ww.RunAsync("queue", "dead", "ls", "jobs", "--json", "--join", node.Address)).Succeeded().Output;
        Assert.Contains($"\"{new string('e', Host.Services.Queues.FailureDetail.ErrorBytesKept)}\"", letters, StringComparison.Ordinal);
        (await Ww.RunAsync("queue", "dead", "retry", "jobs", "--join", node.Address)).Succeeded();
        Assert.True(await queues.DescribeAsync("jobs", Limit) is { DeadLetterCount: 0, Stats.Ready: Messages });
    }

    [Fact]
    public async Task A_purge_frees_a_disk_without_a_free_inode()
    {
        using var disk = new SmallDisk(_folder.File("disk"), 900, files: 300);
        using var node = SmallNode.On(disk);
        await node.StartAsync();
        await PublishAsync(node, "jobs", 200);
        disk.FillInodes();
        var refusal = await Assert.ThrowsAnyAsync<WetwareException>(() => PublishAsync(node, "jobs", 600));
        Assert.Equal(FailureReason.Exhausted, refusal.Reason);
        Assert.Contains("no free inodes", (await Ww.RunAsync("status", "--join", node.Address)).Output, StringComparison.Ordinal);

        (await Ww.RunAsync("queue", "purge", "jobs", "--yes", "--join", node.Address)).Succeeded();

        await Remedies.WritableAsync(node);
    }

    [Fact]
    public async Task A_refused_partitioned_queue_leaves_no_partition()
    {
        using var node = new WwNode("node", _folder.FullPath);
        await node.StartAsync(null, "--http", "http://127.0.0.1:0");
        await using var client = await WetwareClient.ConnectAsync([node.Address], WetwareClientOptions.Default, Limit);
        var queues = client.Session.Queues;
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = new(node.Http!) };
        http.DefaultRequestHeaders.Authorization = new("Bearer", node.Token);
        await Task.WhenAll(Enumerable.Range(0, QueueLimits.QueuesMax).Select(TryCreateAsync));
        for (var i = QueueLimits.AccountQueuesMax; i < QueueLimits.QueuesMax; i++)
        {
            (await http.PutAsJsonAsync($"/v1/queues/z{i}", new { }, Limit)).Dispose();
        }

        foreach (var queue in (await queues.ListAsync(Limit)).Where(static queue => queue.Name.StartsWith('q')).Take(3))
        {
            await queues.DeleteAsync(queue.Name, Limit);
        }

        var count = (await queues.ListAsync(Limit)).Count;
        await Assert.ThrowsAnyAsync<WetwareException>(async () => await queues.OpenPartitionedAsync("parts", 8, default, Limit));
        Assert.Equal(count, (await queues.ListAsync(Limit)).Count);

        http.DefaultRequestHeaders.Add("Idempotency-Key", "once");
        using var refused = await http.PutAsJsonAsync("/v1/queues/parts", new { partitions = 4 }, Limit);
        Assert.Equal(HttpStatusCode.TooManyRequests, refused.StatusCode);
        Assert.Equal(count, (await queues.ListAsync(Limit)).Count);
        Assert.Equal(3, (await queues.OpenPartitionedAsync("parts", 3, default, Limit)).Partitions.Count);

        async Task TryCreateAsync(int number) => await queues.Commands.ExecuteAsync(QueueCommand.CreateQueue($"q{number}", default), Limit);
    }

    [Theory]
    [InlineData(100, true)]
    [InlineData(128, false)]
    public async Task A_new_node_says_if_its_volume_is_too_small(int megabytes, bool isTooSmall)
    {
        using var disk = new SmallDisk(_folder.File("disk"), megabytes);
        using var node = SmallNode.On(disk);
        await node.StartAsync();
        await node.Log.FirstAsync(static line => line.Contains("ready: leader", StringComparison.Ordinal), "the start");
        Assert.Equal(isTooSmall, node.Log.ToString().Contains("a new node needs", StringComparison.Ordinal));
        Assert.DoesNotContain("are not recorded", node.Log.ToString(), StringComparison.Ordinal);
        if (!isTooSmall)
        {
            await Remedies.WritableAsync(node);
        }
    }

    private async Task PublishAsync(WwNode node, string name, int count)
    {
        await using var client = await WetwareClient.ConnectAsync([node.Address], WetwareClientOptions.Default, Limit);
        var queue = await client.Session.Queues.OpenAsync(name, default, Limit);
        for (var i = 0; i < count; i++)
        {
            await queue.PublishAsync(_payload, default, Limit);
        }
    }

    private async Task AssertHasAsync(WwNode node, int count)
    {
        await using var client = await WetwareClient.ConnectAsync([node.Address], WetwareClientOptions.Default, Limit);
        var messages = (await client.Session.Queues.FindAsync("jobs", Limit)).ScanAsync(cancellationToken: Limit);
        Assert.Equal(count, await messages.CountAsync(message => message.Payload.Span.SequenceEqual(_payload), Limit));
    }
}
