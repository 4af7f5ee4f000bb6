using System.Buffers;
using Wetware.Core;
using Wetware.Protocol.Queues;
using Wetware.Queue;
using Wetware.Raft;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Files;
using static Wetware.Formats.ItemText;

namespace Wetware.Formats;

/// <summary>
/// Lists the replicated state in a data folder or a backup, without a node. No time passes, so the result never changes. The recorder and
/// the tests share this code, which uses the public API only.
/// </summary>
internal static class StoredItems
{
    /// <summary>Bytes of an entry before its command. The last eight are the time.</summary>
    private const int HeaderBytes = 24;

    /// <summary>Every queue, message and key after the whole log.</summary>
    public static List<string> OfFolder(string dataFolder)
    {
        var items = new List<string>();
        Replay(dataFolder, static _ => { }, (group, machine) => items.AddRange(Describe(group, machine)));
        return items;
    }

    /// <summary>The digest of each group at its snapshot, and the digest and the reply after each command in its log.</summary>
    public static List<string> DigestsOf(string dataFolder)
    {
        var digests = new List<string>();
        Replay(dataFolder, digests.Add, static (_, _) => { });
        return digests;
    }

    /// <summary>Every queue, message and key in a backup.</summary>
    public static List<string> OfBackup(string file)
    {
        var items = new List<string>();
        using var backup = SnapshotFile.Open(file);
        foreach (var snapshot in backup.Groups.OrderBy(static one => one.Group.Value))
        {
            using var machine = Load(snapshot);
            items.AddRange(Describe(snapshot.Group, machine));
        }

        return items;
    }

    /// <summary>Loads the snapshot of each group, and applies its log. Changes nothing on disk.</summary>
    public static void Replay(string dataFolder, Action<string> step, Action<GroupId, QueueMachine> end)
    {
        using var files = new OverlayFileSystem(Path.Combine(dataFolder, "log"));
        using var log = WriteAheadLog.Open(files, new LogOptions { Identity = WriteAheadLog.ReadIdentity(files) });
        foreach (var group in log.Groups.OrderBy(static one => one.Id.Value))
        {
            using var snapshot = log.Snapshots.Open(group.Id, group.LatestSnapshot!);
            using var machine = Load(snapshot);
            step(Line($"group {group.Id} index {snapshot.Metadata.Index} digest {machine.Digest:x16} snapshot"));
            var entries = new EntryBuffer();
            if (snapshot.Metadata.Index < group.LastIndex)
            {
                _ = group.Entries(snapshot.Metadata.Index.Next, group.LastIndex.Next, ulong.MaxValue, entries);
            }

            foreach (var entry in entries.Span.ToArray().Where(static one => !one.IsConfChange && one.Data.Length >= HeaderBytes))
            {
                var reply = new ArrayBufferWriter<byte>();
                machine.Apply(
                    entry.Index,
                    BitConverter.ToUInt64(entry.Data.Span[(HeaderBytes - 8)..]),
                    entry.Data.Span[HeaderBytes..],
                    reply
                );
                step(Line($"group {group.Id} index {entry.Index} digest {machine.Digest:x16} reply {Show(reply.WrittenMemory)}"));
            }

            end(group.Id, machine);
        }
    }

    public static QueueAnswer Ask(QueueMachine machine, QueueQuery query)
    {
        var (bytes, answer) = (new ArrayBufferWriter<byte>(), new ArrayBufferWriter<byte>());
        QueueCodec.Encode(query, bytes);
        machine.Query(bytes.WrittenSpan, answer);
        return QueueCodec.DecodeAnswer(answer.WrittenMemory);
    }

    public static IEnumerable<ScannedMessage> Scan(QueueMachine machine, QueueId queue)
    {
        for (var from = 0UL; Ask(machine, QueueQuery.Scan(queue, from, 1000)) is { Entries.Count: > 0 } page; from = page.Next)
        {
            foreach (var message in page.Entries)
            {
                yield return message;
            }
        }
    }

    public static string Describe(QueueOptions options) =>
        Line($"dedupe {options.Dedupe} {options.DedupeMilliseconds} accepts {options.AcceptedMax} attempts {options.AttemptsMax} ")
        + Line($"holds {options.MessagesMax} {options.BytesMax} {options.DropsOldest} {options.RetentionMilliseconds} ")
        + $"dead letters '{options.DeadLetters}'";

    /// <summary>A line for each message. For a backlog, one line has the hash of those.</summary>
    public static List<string> Describe(List<ScannedMessage> messages)
    {
        var lines = messages.ConvertAll(static one =>
            Line(
                $"  message {one.Offset} {one.State} attempts {one.Attempts} priority {one.Priority} {Show(one.Payload)} {Show(one.Headers)}"
            )
        );
        return lines.Count < 1_000 ? lines : [Line($"  {lines.Count} messages {Show(Utf8(string.Join('\n', lines)))}")];
    }

    private static QueueMachine Load(SnapshotReader snapshot)
    {
        var machine = new QueueMachine();
        var state = new State(snapshot);
        if (state.Length > 0)
        {
            machine.Restore(state);
        }

        return machine;
    }

    private static IEnumerable<string> Describe(GroupId group, QueueMachine machine)
    {
        yield return Line($"group {group} clock {machine.Clock} revision {machine.Revision} digest {machine.Digest:x16}");
        foreach (var (id, name, options, stats) in Ask(machine, QueueQuery.Queues).Queues)
        {
            yield return Line($"queue {id.Value} {name} {Describe(options)}");
            yield return Line($"  now {stats.Ready} {stats.Delayed} {stats.Leased} {stats.Waiting} {stats.Dead} bytes {stats.Bytes}");
            yield return Line(
                $"  ever {stats.Accepted} {stats.Acked} {stats.Dropped} {stats.Duplicates} {stats.Refused} {stats.Expired} {stats.Nacked}"
            );
            foreach (var line in Describe([.. Scan(machine, id)]))
            {
                yield return line;
            }
        }

        foreach (var isReserved in (bool[])[false, true])
        {
            for (
                KeyValue last = default;
                Ask(machine, QueueQuery.List(default, last.Key, 0, isReserved)).Keys is [_, ..] page;
                last = page[^1]
            )
            {
                foreach (var key in page)
                {
                    yield return Line($"key {Show(key.Key)} revision {key.Revision} expires {key.Expires} {Show(key.Value)}");
                }
            }
        }
    }

    /// <summary>A snapshot without the list of members and the machine of the application at its start.</summary>
    private sealed class State(SnapshotReader snapshot) : IStoredBytes
    {
        private readonly long _start = SkipMachine(snapshot, sizeof(int) + BitConverter.ToInt32(snapshot.ReadChunk(0)));

        public long Length => snapshot.Reference.Bytes - _start;

        public void Read(long position, Span<byte> destination) => snapshot.Read(_start + position, destination);

        public IStoredBytes? OpenPart(long position) => snapshot.OpenPart(_start + position);

        public void Dispose()
        {
            // The caller owns the snapshot.
        }

        /// <summary>Its part has "WWM1", a clock, a name after its length, and two sections of chunks, of which the last is empty.</summary>
        private static long SkipMachine(SnapshotReader snapshot, long at)
        {
            var head = new byte[Math.Min(13, snapshot.Reference.Bytes - at)];
            snapshot.Read(at, head);
            var hasFormerName = head.AsSpan().StartsWith("WWM2"u8);
            if (!hasFormerName && !head.AsSpan().StartsWith("WWM1"u8))
            {
                return at;
            }

            at += head.Length + head[^1];
            if (hasFormerName)
            {
                snapshot.Read(at, head.AsSpan(0, 1));
                at += 1 + head[0];
            }

            for (var sections = 2; sections > 0; at += sizeof(int) + BitConverter.ToInt32(head))
            {
                snapshot.Read(at, head.AsSpan(0, sizeof(int)));
                if (BitConverter.ToInt32(head) is < 0 and var negated)
                {
                    // Idempotency records precede the second section: the lengths of their chunks, and the chunks.
                    var lengths = new byte[-negated * sizeof(int)];
                    snapshot.Read(at + sizeof(int), lengths);
                    at += sizeof(int) + lengths.Length + lengths.Chunk(sizeof(int)).Sum(static one => (long)BitConverter.ToInt32(one));
                    snapshot.Read(at, head.AsSpan(0, sizeof(int)));
                }

                sections -= BitConverter.ToInt32(head) == 0 ? 1 : 0;
            }

            return at;
        }
    }
}
