using System.Buffers;
using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Core;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Consensus.Proposals;
using Wetware.Host.Consensus.Storage;
using Wetware.Host.Services.Queues;
using Wetware.Host.Services.Queues.Replication;
using Wetware.Protocol.Queues;
using Wetware.Queue;
using Wetware.Raft;
using Wetware.Raft.Log;

namespace Wetware.Host.Backup;

/// <summary>The state of a group that does not run, from a backup or a data folder.</summary>
internal sealed class OfflineGroup(PayloadOptions payloads) : IDisposable
{
    private const ulong PageBytes = 1 << 20;

    public QueueStateMachine Machine { get; } = new(payloads);

    public MemberDirectory Members { get; } = new();

    /// <summary>The configuration after the entries of a log.</summary>
    public ConfState Configuration { get; private set; } = ConfState.Empty;

    public IReadOnlyList<NodeId> Voters => Configuration.Voters;

    /// <summary>The last entry that the state includes.</summary>
    public LogIndex Last { get; private set; } = new(1);

    /// <summary>The messages of each queue that were removed, because they are damaged.</summary>
    public IReadOnlyDictionary<string, ulong> Lost { get; private set; } = new Dictionary<string, ulong>(StringComparer.Ordinal);

    /// <summary>The keys that were removed, because their values are damaged.</summary>
    public List<string> LostKeys { get; } = [];

    public Term Term { get; private set; }

    public static OfflineGroup Load(SnapshotReader snapshot, PayloadOptions payloads)
    {
        var group = new OfflineGroup(payloads) { Last = snapshot.Metadata.Index, Term = snapshot.Metadata.Term };
        group.Members.Load(MemberDirectory.Cut(new StoredState(snapshot, NullLogger.Instance), out var state));
        var place = state.Length == 0 ? state.Dispose : group.Machine.Load(state);
        place();
        return group;
    }

    /// <summary>Replays a log, and removes everything that is damaged.</summary>
    public static OfflineGroup Load(WriteAheadLog log, GroupLog stored, PayloadOptions payloads)
    {
        var group = Replay(log, stored, payloads, keepsMissing: false);
        var rest = group.Machine.Current.DropDamaged(replay: static () => { }, group.LostKeys);
        group.Lost = group
            .Lost.Concat(rest)
            .AggregateBy(static one => one.Key, 0UL, static (sum, one) => sum + one.Value, StringComparer.Ordinal)
            .ToDictionary(StringComparer.Ordinal);
        return group;
    }

    /// <summary>
    /// Loads the snapshot of a log, and applies all readable entries, also those that are not known to be committed. If one needs a damaged
    /// block, the queues with such blocks are emptied just before it, and are in <see cref="Lost"/>.
    /// </summary>
    /// <exception cref="IOException">An entry needs a block in a missing file, and <paramref name="keepsMissing"/> is set.</exception>
    public static OfflineGroup Replay(WriteAheadLog log, GroupLog stored, PayloadOptions payloads, bool keepsMissing)
    {
        Invariant.Check(stored.LatestSnapshot is not null);
        for (var stuck = LogIndex.Zero; ; )
        {
            var (group, members) = (
                Load(log.Snapshots.Open(stored.Id, stored.LatestSnapshot), payloads),
                MemberDirectory.TrackChanges(stored.LatestSnapshot.Metadata)
            );
            try
            {
                if (stuck != LogIndex.Zero)
                {
                    group.ApplyThrough(stuck.Previous, stored, members);
                    group.Lost = group.Machine.Current.DropDamagedBlocks(keepsMissing);
                }

                group.ApplyThrough(stored.LastIndex, stored, members);
                group.Configuration = members.ConfState;
                return group;
            }
            catch (IOException)
            {
                // The entry has changed a part of the state, so the next attempt needs a new one.
                var canSkip = stuck == LogIndex.Zero && group.Machine.Current.Repair.LacksBlock;
                stuck = group.Last.Next;
                group.Dispose();
                if (!canSkip)
                {
                    throw;
                }
            }
        }
    }

    /// <summary>Applies a command as the next entry.</summary>
    public QueueStatus Execute(QueueCommand command) => QueueCodec.DecodeReply(Apply(GroupCalls.Encode(command).Span)).Status;

    /// <summary>Applies an encoded command as the next entry, and returns its reply.</summary>
    public ReadOnlyMemory<byte> Apply(ReadOnlySpan<byte> command)
    {
        var reply = new ArrayBufferWriter<byte>();
        Last = Last.Next;
        Machine.Apply(Last, Machine.Clock, command, reply);
        return reply.WrittenMemory;
    }

    /// <summary>The keys of the cluster itself with a prefix.</summary>
    public List<KeyValue> List(ReadOnlyMemory<byte> prefix)
    {
        var all = new List<KeyValue>();
        while (Machine.Ask(QueueQuery.List(prefix, all.LastOrDefault().Key, isReserved: true)).Keys is [_, ..] page)
        {
            all.AddRange(page);
        }

        return all;
    }

    public void Dispose() => Machine.Dispose();

    private void ApplyThrough(LogIndex end, GroupLog stored, RawNode members)
    {
        var (entries, reply) = (new EntryBuffer(), new ArrayBufferWriter<byte>());
        while (Last < end)
        {
            entries.Clear();
            if (stored.Entries(Last.Next, end.Next, PageBytes, entries) != LogRead.Ok || entries.Count == 0)
            {
                return;
            }

            foreach (ref readonly var entry in entries.Span)
            {
                if (entry.IsConfChange)
                {
                    Members.Apply(entry, members);
                }
                else if (EntryHeader.TryRead(entry.Data.Span, out _))
                {
                    reply.ResetWrittenCount();
                    Machine.Apply(entry.Index, EntryHeader.TimeOf(entry.Data.Span), entry.Data.Span[EntryHeader.Bytes..], reply);
                }

                Members.Terms = entry.Term == Term ? Members.Terms : Members.Terms.With(entry.Index, entry.Term);
                (Last, Term) = (entry.Index, entry.Term);
            }
        }
    }
}
