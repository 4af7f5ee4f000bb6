using System.Buffers;
using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Core;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Consensus.Proposals;
using Wetware.Host.Consensus.Storage;
using Wetware.Host.Control.State;
using Wetware.Host.Services.Queues;
using Wetware.Host.Services.Queues.Local;
using Wetware.Protocol.Queues;
using Wetware.Queue;
using Wetware.Raft;
using Wetware.Raft.Log;

namespace Wetware.Host.Control.Backup;

/// <summary>The state of a Raft group, loaded from a backup or a data folder without running Raft.</summary>
internal sealed class OfflineGroup(PayloadOptions payloads) : IDisposable
{
    private const ulong PageBytes = 1 << 20;

    /// <summary>The key and revision of each value that a damaged log entry has written.</summary>
    private readonly List<(byte[] Key, ulong Revision)> _doubted = [];

    public GroupState State { get; } = new(payloads);

    /// <summary>The group's queues and keys.</summary>
    public ReplicatedQueues Queues => State.Queues;

    public MemberDirectory Members { get; } = new();

    /// <summary>The Raft configuration after a log was replayed; empty if only a snapshot was loaded.</summary>
    public ConfState Configuration { get; private set; } = ConfState.Empty;

    public IReadOnlyList<NodeId> Voters => Configuration.Voters;

    /// <summary>The last entry that the state includes.</summary>
    public LogIndex Last { get; private set; } = new(1);

    /// <summary>The number of messages removed as damaged, by queue name.</summary>
    public IReadOnlyDictionary<string, ulong> Lost { get; private set; } = new Dictionary<string, ulong>(StringComparer.Ordinal);

    /// <summary>The keys that were removed, because their values are damaged.</summary>
    public List<string> LostKeys { get; } = [];

    public Term Term { get; private set; }

    /// <summary>The damaged entries that were applied although more than their payloads may be damaged.</summary>
    public List<LogIndex> Unproven { get; } = [];

    /// <summary>The keys that still have a value from a damaged entry.</summary>
    public IEnumerable<byte[]> DoubtedKeys =>
        _doubted.Where(one => Queues.Current.RevisionOf(one.Key) == one.Revision).Select(static one => one.Key);

    public static OfflineGroup Load(SnapshotReader snapshot, PayloadOptions payloads)
    {
        var group = new OfflineGroup(payloads) { Last = snapshot.Metadata.Index, Term = snapshot.Metadata.Term };
        var bytes = new StoredState(snapshot, NullLogger.Instance);
        var members = MemberDirectory.Cut(payloads.IsLastCopy ? new Queue.Storage.UnverifiedBytes(bytes) : bytes, out _);
        group.Members.Load(members);
        var state = new StoredTail(bytes, members.Length);
        var place = state.Length == 0 ? state.Dispose : group.State.Load(state);
        place();
        return group;
    }

    /// <summary>Replays a log, and removes everything that is damaged.</summary>
    public static OfflineGroup Load(WriteAheadLog log, GroupLog stored, PayloadOptions payloads)
    {
        var group = Replay(log, stored, payloads, DamageTolerance.Transactions);
        foreach (var key in group.DoubtedKeys)
        {
            group.LostKeys.Add(System.Text.Encoding.UTF8.GetString(key));
            group.Execute(QueueCommand.Transact(QueueOperation.Delete(key)));
        }

        var rest = group.Queues.Current.DropDamaged(replay: static () => { }, group.LostKeys);
        group.Lost = group
            .Lost.Concat(rest)
            .AggregateBy(static one => one.Key, 0UL, static (sum, one) => sum + one.Value, StringComparer.Ordinal)
            .ToDictionary(StringComparer.Ordinal);
        return group;
    }

    /// <summary>
    /// Loads the snapshot of a log, and applies all readable entries, also those that are not known to be committed. If an entry needs a
    /// damaged storage block, the queues with such blocks are emptied just before that entry, and are listed in <see cref="Lost"/>.
    /// </summary>
    /// <exception cref="IOException">
    /// An entry needs a block in a missing file, and <c>tolerance</c> does not allow losing that block.
    /// </exception>
    public static OfflineGroup Replay(WriteAheadLog log, GroupLog stored, PayloadOptions payloads, DamageTolerance tolerance)
    {
        var end = stored.StoredLast;
        Invariant.Check(stored.LatestSnapshot is not null);
        for (var stuck = LogIndex.Zero; ; )
        {
            var group = LoadLastCopy(log, stored, payloads);
            var members = MemberDirectory.TrackChanges(stored.LatestSnapshot.Metadata);
            try
            {
                if (stuck != LogIndex.Zero)
                {
                    group.ApplyThrough(stuck.Previous, stored, members, tolerance);
                    group.Lost = group.Queues.Current.DropDamagedBlocks(keepsMissing: tolerance == DamageTolerance.Payloads);
                }

                if (!group.ApplyThrough(end, stored, members, tolerance))
                {
                    end = group.Last;
                    group.Dispose();
                    continue;
                }

                group.Configuration = members.ConfState;
                return group;
            }
            catch (IOException)
            {
                // The failed entry has partly changed the state, so the next attempt must load the snapshot again.
                var canSkip = stuck == LogIndex.Zero && group.Queues.Current.Repair.LacksBlock;
                stuck = group.Last.Next;
                group.Dispose();
                if (!canSkip)
                {
                    throw;
                }
            }
        }
    }

    /// <summary>Applies a command as the next entry. Nothing is written to the log.</summary>
    public QueueStatus Execute(QueueCommand command) => QueueCodec.DecodeReply(Apply(GroupCalls.Encode(command).Span)).Status;

    /// <summary>Applies an encoded command as the next entry, and returns its reply.</summary>
    public ReadOnlyMemory<byte> Apply(ReadOnlySpan<byte> command)
    {
        var reply = new ArrayBufferWriter<byte>();
        Last = Last.Next;
        State.Apply(Last, State.Clock, command, reply);
        return reply.WrittenMemory;
    }

    /// <summary>Lists the reserved (internal) keys that start with a prefix.</summary>
    public List<KeyValue> List(ReadOnlyMemory<byte> prefix) => List(Queues, prefix);

    public static List<KeyValue> List(ReplicatedQueues state, ReadOnlyMemory<byte> prefix)
    {
        var all = new List<KeyValue>();
        while (state.Ask(QueueQuery.List(prefix, all.LastOrDefault().Key, isReserved: true)).Keys is [_, ..] page)
        {
            all.AddRange(page);
        }

        return all;
    }

    public void Dispose() => State.Dispose();

    /// <summary>
    /// Loads the only remaining snapshot. One checksum can cover both payloads and other fields, so if the load fails, it is
    /// repeated without that check: a damaged payload must not cost the whole state.
    /// </summary>
    private static OfflineGroup LoadLastCopy(WriteAheadLog log, GroupLog stored, PayloadOptions payloads)
    {
        try
        {
            return Load(log.Snapshots.Open(stored.Id, stored.LatestSnapshot!), payloads);
        }
        catch (Exception failure) when (failure is IOException or InvalidDataException)
        {
            return TryLoadUnverified(log, stored, payloads) ?? throw new InvalidDataException(failure.Message, failure);
        }
    }

    /// <summary>
    /// Loads a snapshot despite failed checksums; null if it cannot be trusted. The member list has no checksum of its own. So the snapshot
    /// is trusted only if that list has all voters, and damaged payloads are found that explain the failure.
    /// </summary>
    private static OfflineGroup? TryLoadUnverified(WriteAheadLog log, GroupLog stored, PayloadOptions payloads)
    {
        try
        {
            var group = Load(log.Snapshots.Open(stored.Id, stored.LatestSnapshot!), payloads with { IsLastCopy = true });
            group.Queues.Current.Repair.SearchAll();
            if (
                group.Queues.Current.Repair.Count > 0
                && stored.ConfState.Voters.All(voter => group.Members.Find(voter) is { } member && MemberInfo.IsOf(voter, member.Peer))
            )
            {
                return group;
            }

            group.Dispose();
            return null;
        }
        catch (Exception failure) when (failure is IOException or InvalidDataException)
        {
            return null;
        }
    }

    /// <returns>False if the entry after <see cref="Last"/> failed halfway, so that the state is unusable.</returns>
    private bool ApplyThrough(LogIndex end, GroupLog stored, RawNode members, DamageTolerance tolerance)
    {
        var entries = new EntryBuffer();
        var reply = new ArrayBufferWriter<byte>();
        while (Last < end)
        {
            if (
                !TryReadNext(stored, end, entries, out var damage)
                || (damage is { IsProven: false } && tolerance == DamageTolerance.Payloads)
            )
            {
                break;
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
                    var time = damage is { IsProven: false } ? State.Clock : EntryHeader.TimeOf(entry.Data.Span);
                    State.Apply(entry.Index, time, entry.Data.Span[EntryHeader.Bytes..], reply);
                }

                if (damage is not null && !TryCondemn(damage, QueueCodec.DecodeReply(reply.WrittenMemory)))
                {
                    return false;
                }

                Members.Terms = entry.Term == Term ? Members.Terms : Members.Terms.With(entry.Index, entry.Term);
                Last = entry.Index;
                Term = entry.Term;
            }
        }

        return true;
    }

    /// <summary>
    /// Reads the next entries of the log. From the first damaged one on, it reads one at a time. Returns false if the next entry cannot be
    /// read.
    /// </summary>
    private bool TryReadNext(GroupLog stored, LogIndex end, EntryBuffer entries, out EntryDamage? damage)
    {
        entries.Clear();
        damage = null;
        if (Last < stored.LastIndex)
        {
            _ = stored.Entries(Last.Next, (end < stored.LastIndex ? end : stored.LastIndex).Next, PageBytes, entries);
        }
        else if (stored.ReadStored(Last.Next) is { } sound)
        {
            entries.Add(sound);
        }
        else if (stored.ReadDamaged(Last.Next) is { } damaged && (damage = EntryDamage.Locate(damaged)) is not null)
        {
            entries.Add(damaged.Remains);
        }

        return entries.Count > 0;
    }

    /// <summary>
    /// Marks the messages and values that a damaged entry has just stored as damaged. The messages stay for now, because later entries
    /// refer to them. Returns false if the state cannot be trusted after the entry.
    /// </summary>
    private bool TryCondemn(EntryDamage damage, QueueReply reply)
    {
        if (reply.Status != QueueStatus.Ok || (reply.HasRefusals && !damage.IsProven))
        {
            return damage.IsProven;
        }

        if (!damage.IsProven)
        {
            Unproven.Add(Last.Next);
        }

        foreach (var (place, queue, key) in damage.Operations.Where(one => one.Place < reply.Outcomes.Count))
        {
            var result = reply.Outcomes[place];
            if (key is not null && result.Outcome == OperationOutcome.Done)
            {
                _doubted.Add((key, result.Offset));
            }
            else if (result.Outcome == OperationOutcome.Done && !Queues.Current.Repair.TryCondemn(queue, result.Offset))
            {
                return false;
            }
        }

        return true;
    }
}
