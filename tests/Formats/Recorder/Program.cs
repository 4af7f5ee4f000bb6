using Wetware.Core.Identity;
using Wetware.Formats;
using Wetware.Host;
using Wetware.Host.Backup;
using Wetware.Protocol;
using Wetware.Protocol.Health;

// Records a fixture into the folder that the argument names. The backup stores a snapshot of each group, so the folder has the first
// workload in snapshots and the second in its log. The lists of items are what this release reads from the packed files.
using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(5));
var limit = timeout.Token;
var scratch = Directory.CreateTempSubdirectory("ww-record-").FullName;
var (data, backup) = (Path.Combine(scratch, "data"), Path.Combine(Directory.CreateDirectory($"{scratch}/backup").FullName, "backup"));
IReadOnlyList<GroupStatus> groups;
using (new FixtureSite())
{
    var clock = new FixtureClock();
    var options = clock.Use(ServedItems.Options(data));
    var clientFile = Path.Combine(scratch, "client.pem");
    using var client = PeerKey.Create();
    await File.WriteAllTextAsync(clientFile, client.ToPem(), limit);
    if (!OperatingSystem.IsWindows())
    {
        File.SetUnixFileMode(clientFile, UnixFileMode.UserRead);
    }

    options = options with { Listen = ["/ip4/127.0.0.1/tcp/0"], Allow = [.. options.Allow, $"{client.Peer}"] };
    await RestoreQueueAsync(options);
    var node = await WetwareNode.StartAsync(options, cancellationToken: limit);
    await node.WhenReadyAsync(limit);
    // The machine founds the second group, which the queues then share.
    await MachineItems.WriteAsync(node.Session, "snapshot", limit);
    await MachineItems.WriteAsClientAsync(node, clientFile, "snapshot", limit);
    await MachineItems.PrepareSnapshotAsync(node.Session, limit);
    var first = new Workload(node.Session, data, "snapshot", limit);
    await first.WriteLargeAsync();
    await HttpWorkload.WriteAsync(node, options, "snapshot", limit);
    await SubscriberWorkload.WriteAsync(node, clientFile, "snapshot", limit);
    await first.WriteAsync();

    // The snapshot is from a grace period, which ends in the log.
    await node.DisposeAsync();
    clock.Ahead = TimeSpan.FromHours(7);
    await using var restarted = node = await WetwareNode.StartAsync(options, cancellationToken: limit);
    await clock.SetAsync(7, node, [ConditionKind.ClockGap], limit);
    await clock.SetAsync(6.5, node, [ConditionKind.ClockGap, ConditionKind.ClockAhead], limit);

    await BackUpAsync(node);

    await clock.SetAsync(0, node, [ConditionKind.ClockAhead], limit);
    await MachineItems.WriteAsync(node.Session, "log", limit);
    await MachineItems.WriteAsClientAsync(node, clientFile, "log", limit);
    await HttpWorkload.WriteAsync(node, options, "log", limit);
    await SubscriberWorkload.WriteAsync(node, clientFile, "log", limit);
    await new Workload(node.Session, data, "log", limit).WriteAsync();
    groups = node.Groups;
}

var digests = StoredItems.DigestsOf(data);
foreach (var kind in (string[])["*.part", "*.map", "*.retained"])
{
    Require(Directory.GetFiles(Path.Combine(data, "log"), kind).Length > 0, $"the folder has no file {kind}");
}

Require(Directory.GetFiles(Path.Combine(data, "log"), "*.part").Any(IsPartWithKeys), "no part has keys");
Require(digests.Count(line => line.StartsWith("group 1 ", StringComparison.Ordinal)) > 80, "a later snapshot has replaced the log");
Require(
    digests.Exists(line => line.Contains($"digest {groups[0].Digest:x16}", StringComparison.Ordinal)),
    "the replay differs from the node"
);

var fixture = Directory.CreateDirectory(Path.Combine(args[0], $"format-{ItemText.FormatOf(data)}")).FullName;
FixtureArchive.Pack(data, Path.Combine(fixture, "folder.tar.br"));
FixtureArchive.Pack(Path.GetDirectoryName(backup)!, Path.Combine(fixture, "backup.tar.br"));
Save("digests", digests);
Save("folder-stored", StoredItems.OfFolder(data));
Save("backup-stored", StoredItems.OfBackup(backup));
Save("folder-served", await ServedItems.ListAsync(FixtureClock.Ignore(ServedItems.Options(data)), hasBlobs: true, limit));
var restored = Path.Combine(scratch, "restored");
Restorer.Restore(backup, ServedItems.Options(restored));
Save(
    "backup-served",
    await ServedItems.ListAsync(FixtureClock.Ignore(ServedItems.Options(restored)), hasBlobs: ItemText.FormatOf(data) > 3, limit)
);
var access = Directory.CreateDirectory(Path.Combine(scratch, "access")).FullName;
await AccessItems.WriteAsync(access, limit);
FixtureArchive.Pack(access, Path.Combine(fixture, "access.tar.br"));
Save("access-served", await AccessItems.ListAsync(access, limit));
if (ItemText.FormatOf(data) >= JsonItems.FormatMin)
{
    var json = Path.Combine(scratch, "json");
    await JsonItems.WriteAsync(json, limit);
    FixtureArchive.Pack(json, Path.Combine(fixture, "json.tar.br"));
    Save("json-served", await JsonItems.ListAsync(json, limit));
}

Directory.Delete(scratch, recursive: true);
Console.WriteLine($"recorded {fixture}");

// The cluster begins as a restored one, so that a queue has a recovery.
async Task RestoreQueueAsync(WetwareOptions options)
{
    await using (var former = await WetwareNode.StartAsync(ServedItems.Options(Path.Combine(scratch, "former")), cancellationToken: limit))
    {
        var queue = await former.Session.Queues.OpenAsync("restored", default, limit);
        await queue.PublishAsync("before"u8.ToArray(), default, limit);
        await BackUpAsync(former);
    }

    Restorer.Restore(backup, options);
}

async Task BackUpAsync(WetwareNode node)
{
    using var copy = await node.Session.OpenBackupAsync(cancellationToken: limit);
    await using var file = File.Create(backup);
    while (file.Position < copy.Bytes)
    {
        await file.WriteAsync(await copy.ReadAsync(file.Position, 1 << 20, limit), limit);
    }

    await copy.FinishAsync(limit);
}

void Save(string name, List<string> lines) => File.WriteAllLines(Path.Combine(fixture, name + ".txt"), lines);

// A part with keys has the length of the first name after its checksum, and then that name.
static bool IsPartWithKeys(string file) =>
    File.ReadAllBytes(file) is { Length: > 8 } part
    && part.AsSpan(8).StartsWith("snapshot/idle/"u8)
    && part.AsSpan().IndexOf("snapshot/idle/200"u8) > 0;

static void Require(bool condition, string problem)
{
    if (!condition)
    {
        throw new InvalidOperationException(problem);
    }
}
