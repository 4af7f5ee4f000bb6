using System.Globalization;
using System.Reflection;
using Wetware.Client;
using Wetware.Formats;
using Wetware.Host;
using Wetware.Protocol;
using Wetware.Protocol.Machines;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;
using static Wetware.Formats.ItemText;

// Records clusters of one level that were stopped in the middle of their work. Each list is what this release makes of the packed files.
using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(8));
var limit = timeout.Token;
var level = int.Parse(args[1], CultureInfo.InvariantCulture);
var fixture = Directory.CreateDirectory(Path.Combine(args[0], $"format-{level + 2}")).FullName;
var scratch = Directory.CreateTempSubdirectory("ww-record-").FullName;
MachineRegistration[] machines = level > 1 ? [InterruptedItems.Registration(static word => word)] : [];
await RecordAsync("tails", members: 3, machines, WriteTailsAsync);
await RecordAsync("split-copying", members: 1, [], folder => WriteSplitAsync(folder, static percent => percent is > 0 and < 100));
await RecordAsync("split-closed", members: 1, [], folder => WriteSplitAsync(folder, static percent => percent == 100));
if (machines.Length > 0)
{
    await RecordAsync("unapplied", members: 1, machines, WriteUnappliedAsync);
}

Directory.Delete(scratch, recursive: true);
Console.WriteLine($"recorded {fixture}");

async Task RecordAsync(string name, int members, MachineRegistration[] registered, Func<string, Task> write)
{
    var folder = Path.Combine(scratch, name);
    await write(folder);
    FixtureArchive.Pack(folder, Path.Combine(fixture, name + ".tar.br"));
    var nodes = await StartAsync(folder, members, registered);
    File.WriteAllLines(
        Path.Combine(fixture, name + "-served.txt"),
        await InterruptedItems.ListAsync(nodes[0].Session, registered.Length > 0, limit)
    );
    await Task.WhenAll(nodes.Select(static node => node.DisposeAsync().AsTask()));
}

// One follower stops early, and the other has all that was acknowledged. The leader also has an entry that it could not commit.
async Task WriteTailsAsync(string folder)
{
    var nodes = await StartAsync(folder, members: 3, machines);
    await Polling.UntilAsync(() =>
        Task.FromResult(nodes.All(node => node.Groups.Count(static group => group.Voters.Length == 3) == 1 + machines.Length))
    );
    var leader = nodes.Single(static node => node.Groups[0].IsLeader);
    var followers = nodes.Where(node => node != leader).ToArray();
    await WriteAsync(leader.Session, "all");
    await followers[0].DisposeAsync();
    await WriteAsync(leader.Session, "two");
    await followers[1].DisposeAsync();
    _ = Task.Run(async () => await leader.Session.Keys.PutAsync(InterruptedItems.Undecided, Utf8("one"), cancellationToken: limit), limit);
    await Task.Delay(300, limit);
    await leader.DisposeAsync();

    async Task WriteAsync(WetwareSession session, string word)
    {
        await FillAsync(session, word, count: 20);
        await session.Keys.PutAsync(word, Utf8(word), cancellationToken: limit);
        if (machines.Length > 0)
        {
            await ExecuteAsync(session, word);
        }
    }
}

// The large queue makes the copying last, and the many small ones the stage in which all are closed.
async Task WriteSplitAsync(string folder, Predicate<int> stopsAt)
{
    await using var node = (await StartAsync(folder, members: 1, []))[0];
    var names = Enumerable.Range(0, 60).Select(static i => Line($"moving/{i}")).ToArray();
    await FillAsync(node.Session, "staying", count: 6);
    foreach (var name in names)
    {
        await FillAsync(node.Session, name, count: name == names[0] ? 3_000 : 6);
    }

    _ = node.Session.Groups.SplitAsync(GroupInfo.First, new() { Queues = names }, TimeSpan.FromMinutes(1), limit);
    while (!(await node.Session.Groups.ListAsync(limit)).Any(group => group.SplitFrom is not null && stopsAt(group.SplitPercent)))
    {
        await Task.Delay(1, limit);
    }
}

// A node without the machine's code carries "carried" into a snapshot. The machine never returns from "unapplied", which is committed.
async Task WriteUnappliedAsync(string folder)
{
    await using (var node = (await StartAsync(folder, members: 1, machines))[0])
    {
        await ExecuteAsync(node.Session, "carried");
    }

    await using (var node = (await StartAsync(folder, members: 1, []))[0])
    {
        using var backup = await node.Session.OpenBackupAsync(cancellationToken: limit);
        await backup.FinishAsync(limit);
    }

    var hasArrived = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
    await using var last = (await StartAsync(folder, members: 1, [InterruptedItems.Registration(HangAtLast)]))[0];
    await ExecuteAsync(last.Session, "logged");

    // The replica records the checksum of its results two seconds after a change.
    await Task.Delay(TimeSpan.FromSeconds(6), limit);
    _ = ExecuteAsync(last.Session, "unapplied");
    await hasArrived.Task.WaitAsync(limit);

    string HangAtLast(string word)
    {
        if (word == "unapplied")
        {
            hasArrived.SetResult();
            Thread.Sleep(Timeout.Infinite);
        }

        return word;
    }
}

async Task ExecuteAsync(WetwareSession session, string word)
{
    await session.Queues.OpenAsync(InterruptedItems.Published, default, limit);
    await session.Machines.Get(InterruptedItems.Machine).ExecuteAsync(Utf8(word), limit);
}

// Every third message is delayed.
async Task FillAsync(WetwareSession session, string name, int count)
{
    var queue = await session.Queues.OpenAsync(name, default, limit);
    var later = new PublishOptions { Delay = TimeSpan.FromDays(40 * 365), TimeToLive = TimeSpan.FromDays(45 * 365) };
    await Task.WhenAll(
        Enumerable
            .Range(0, count)
            .Select(async i => await queue.PublishAsync(Utf8(Line($"{name} {i}").PadRight(2_000)), i % 3 == 2 ? later : default, limit))
    );
}

// The option with which a release founds a cluster below its highest level is internal.
async Task<WetwareNode[]> StartAsync(string folder, int members, MachineRegistration[] registered)
{
    List<WetwareNode> nodes = [];
    for (var member = 0; member < members; member++)
    {
        var options = InterruptedItems.Options(folder, member, nodes.FirstOrDefault()) with { Machines = registered, ElectionTicks = 40 };
        typeof(WetwareOptions)
            .GetProperty("Release", BindingFlags.Instance | BindingFlags.NonPublic)!
            .SetValue(options, Release.Current with { LevelMax = level });
        nodes.Add(await WetwareNode.StartAsync(options, cancellationToken: limit));
    }

    await Task.WhenAll(nodes.Select(node => node.WhenReadyAsync(limit)));
    return [.. nodes];
}
