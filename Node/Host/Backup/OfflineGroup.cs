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

    /// <summary>The voters after the entries of a log.</summary>
    public IReadOnlyList<NodeId> Voters { get; private set; } = [];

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

    /// <summary>Loads the snapshot of a log, and applies all readable entries, also those that are not known to be committed.</summary>
    public static OfflineGroup Load(WriteAheadLog log, GroupLog stored, PayloadOptions payloads)
    {
        Invariant.Check(stored.LatestSnapshot is not null);
        var (group, members) = (Load(log.Snapshots.Open(stored.Id, stored.LatestSnapshot), payloads), MembersOf(stored.LatestSnapshot));
        group.Lost = group.Machine.Current.DropDamaged(() => group.Replay(stored, members), group.LostKeys);
        group.Voters = members.ConfState.Voters;
        return group;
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

    private void Replay(GroupLog stored, RawNode members)
    {
        var (entries, reply) = (new EntryBuffer(), new ArrayBufferWriter<byte>());
        while (Last < stored.LastIndex)
        {
            entries.Clear();
            if (stored.Entries(Last.Next, stored.LastIndex.Next, PageBytes, entries) != LogRead.Ok || entries.Count == 0)
            {
                return;
            }

            foreach (ref readonly var entry in entries.Span)
            {
                if (entry.IsConfChange)
                {
                    _ = members.ApplyConfChange(entry);
                    if (ConfChangeV2.TryDecode(entry, out var change) && MemberInfo.Decode(change.Context.Span) is { } named)
                    {
                        Members.Set(named);
                    }
                }
                else if (EntryHeader.TryRead(entry.Data.Span, out _))
                {
                    reply.ResetWrittenCount();
                    Machine.Apply(entry.Index, EntryHeader.TimeOf(entry.Data.Span), entry.Data.Span[EntryHeader.Bytes..], reply);
                }

                (Last, Term) = (entry.Index, entry.Term);
            }
        }
    }

    /// <summary>Creates a node that only tracks the configuration.</summary>
    private static RawNode MembersOf(Snapshot snapshot)
    {
        var storage = new MemoryStorage();
        storage.Install(new Snapshot(snapshot.Metadata, default));
        return new RawNode(
            new RaftConfig
            {
                Id = new NodeId(1),
                Storage = storage,
                Seed = 1,
                Applied = snapshot.Metadata.Index,
            }
        );
    }
}
