using System.Buffers;
using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Consensus.Proposals;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Host.Consensus.Storage;
using Wetware.Host.Replication;
using Wetware.Protocol.Members;
using Wetware.Queue.Applications;
using Wetware.Raft;
using Wetware.Raft.Log;

namespace Wetware.Host.Services.Machines.Runner;

/// <summary>
/// Makes a snapshot of an application's state machine without running its code: from its last snapshot and the entries after it. So a
/// replica whose state must not be saved can still bring a new member up to date, and a backup has entries that a new build can replay.
/// </summary>
/// <param name="loop">The Raft loop, which owns the log.</param>
/// <param name="log">The log.</param>
/// <param name="group">The group.</param>
/// <param name="logger">The logger of the node.</param>
/// <param name="ended">Canceled on the Raft loop when the replica is removed.</param>
internal sealed class MachineHistory(RaftLoop loop, WriteAheadLog log, GroupId group, ILogger logger, CancellationToken ended)
{
    /// <summary>The maximum bytes of entries that one iteration of the Raft loop reads.</summary>
    private const ulong ReadBytesMax = 1 << 20;

    /// <summary>Captures the machine up to an entry. Must be called on the Raft loop.</summary>
    /// <param name="first">The entry that has started the machine; zero if it was loaded from a snapshot.</param>
    /// <param name="last">The last entry for the machine; zero if there was none since it was loaded from a snapshot.</param>
    /// <param name="saved">Called with the size of the snapshot in bytes.</param>
    public IStateCapture Capture(LogIndex first, LogIndex last, Action<long> saved)
    {
        var latest = log.Group(group).LatestSnapshot;
        var next = (latest?.Metadata.Index ?? LogIndex.Zero).Next;
        return new Copy(output => saved(Write(output, latest, next > first ? next : first, last)));
    }

    private long Write(IBufferWriter<byte> output, Snapshot? latest, LogIndex from, LogIndex last)
    {
        try
        {
            using var state = latest is null ? null : new StoredState(OnLoop(() => log.Snapshots.Open(group, latest)), logger);
            StoredMachine? stored = null;
            if (state is not null)
            {
                state.EndLoad();
                _ = MemberDirectory.Cut(state, out var rest);
                stored = StoredMachine.Cut(rest, out _);
            }

            return StoredMachine.WriteUnapplied(output, stored, Read(from, last));
        }
        catch (Exception failure) when (failure is InvalidDataException or WetwareException)
        {
            throw new IOException(failure.Message, failure);
        }
    }

    private IEnumerable<(LogIndex, ulong, byte[])> Read(LogIndex from, LogIndex last)
    {
        while (from <= last)
        {
            (var entries, from) = OnLoop(() => ReadSome(from, last));
            foreach (var entry in entries)
            {
                yield return entry;
            }
        }
    }

    private (List<(LogIndex, ulong, byte[])> Entries, LogIndex Next) ReadSome(LogIndex from, LogIndex last)
    {
        var stored = log.Group(group);
        var read = new EntryBuffer();
        var own = new List<(LogIndex, ulong, byte[])>();
        if (last > stored.LastIndex || stored.Entries(from, last.Next, ReadBytesMax, read) != LogRead.Ok)
        {
            throw new IOException($"the log of group {group} cannot provide entry {from}");
        }

        foreach (ref readonly var entry in read.Span)
        {
            var data = entry.Data.Span;
            if (entry.Type != EntryType.Normal || data.Length < EntryHeader.Bytes)
            {
                continue;
            }

            var command = data[EntryHeader.Bytes..];
            if ((RequestTargets.Of(command) == RequestTarget.Application ? command.ToArray() : DateEntry.From(command)) is { } request)
            {
                own.Add((entry.Index, EntryHeader.TimeOf(data), request));
            }
        }

        return (own, read[^1].Index.Next);
    }

    private T OnLoop<T>(Func<T> call) =>
        loop.CallAsync(GroupInfo.First, () => ended.IsCancellationRequested ? throw new IOException("the replica has ended") : call())
            .GetAwaiter()
            .GetResult();

    private sealed class Copy(Action<IBufferWriter<byte>> write) : IStateCapture
    {
        public void WriteTo(IBufferWriter<byte> output) => write(output);

        public void Dispose() { }
    }
}
