using System.Text;
using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Consensus.Storage;
using Wetware.Host.Migration.Format2;
using Wetware.Host.Services.Queues.Local;
using Wetware.Host.Sessions;
using Wetware.Protocol.Queues;
using Wetware.Queue;
using Wetware.Raft;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Files;

namespace Wetware.Host.Migration;

/// <summary>
/// Writes a log of format 3, at cluster level 1 (the oldest version of the replicated behaviour), from one of format 2. It has the same
/// owner, indexes, terms and changes of members, but its snapshot has no queues and its old entries no commands. New entries after them
/// build the state; see <see cref="ImportTerms"/>.
/// </summary>
internal sealed class LogConverter
{
    /// <summary>Appended entries are flushed to disk whenever they reach this many bytes.</summary>
    private const int FlushBytes = 4 << 20;

    private readonly OldLog _old;
    private readonly WriteAheadLog _log;
    private readonly ILogger _logger;
    private readonly CancellationToken _stop;

    private LogConverter(OldLog old, WriteAheadLog log, ILogger logger, CancellationToken stop) =>
        (_old, _log, _logger, _stop) = (old, log, logger, stop);

    private GroupLog Group => _log.Group(_old.Group.Id);

    /// <summary>Reads the log in one folder, and writes the new one durably to another.</summary>
    /// <returns>Whether the node is the only member.</returns>
    public static bool Convert(string from, string to, ILogger logger, CancellationToken stop)
    {
        using var old = new OldLog(from);
        var members = old.Load();
        using var log = WriteAheadLog.Open(new DiskFileSystem(to), new LogOptions { Identity = old.Identity });
        return old.Group.LatestSnapshot is { } snapshot && new LogConverter(old, log, logger, stop).Write(snapshot.Metadata, members);
    }

    private bool Write(SnapshotMetadata start, List<MemberInfo> members)
    {
        var stored = _old.Group;
        var config = MemberDirectory.TrackChanges(start);
        var term = start.Term;
        var self = _old.Self;
        var isAlone =
            members is [var only] && only.Node == self && stored.FindConfChange(start.Index.Next, stored.LastIndex.Next) > stored.LastIndex;
        WriteSnapshot(start, members, isAlone);
        foreach (var entry in _old.Replay())
        {
            _ = entry.IsConfChange ? config.ApplyConfChange(entry) : null;
            Append(entry with { Data = entry.IsConfChange ? entry.Data.ToArray() : default });
            term = entry.Term;
        }

        var terms = isAlone
            ? ImportTerms.Alone(stored.HardState.Term)
            : ImportTerms.Among(term, stored.LastIndex, config.ConfState.Voters.IndexOf(self) + 1);
        WriteState(stored.LastIndex, terms.Commands);
        Group.SetHardState(new HardState(terms.Current, NodeId.None, stored.HardState.Commit));
        _log.Commit();
        return isAlone;
    }

    private void WriteSnapshot(SnapshotMetadata start, List<MemberInfo> members, bool isAlone)
    {
        // Format 2 had no history id, which tells clusters with the same name apart. All members must choose the same one, so derive it
        // from the only value they surely share, the namespace.
        var directory = isAlone ? MemberDirectory.Found(members[0]) : new MemberDirectory { Histories = [_old.Identity.Cluster | 1] };
        members.ForEach(directory.Set);
        using var empty = new QueueMachine();
        using var writer = _log.Snapshots.Begin(Group.Id, start);
        var output = new SnapshotOutput(writer);
        directory.Save(output);
        empty.Snapshot(output);
        output.Flush();
        Group.Install(writer.Complete());
    }

    private void WriteState(LogIndex last, Term term)
    {
        var state = _old.State;
        var payloads = PayloadFiles.Beside(_log, WetwareOptions.Default.PayloadCacheBytes, _logger);
        using var commands = new CommandLog(Append, last, term, state.Clock, payloads);

        // Even an empty state needs an entry, because its term is what elections compare.
        commands.Execute(QueueCommand.Tick);
        var crawls = OldCrawl.FindAll(state, out var queues);
        queues.ForEach(queue => QueueImport.Write(commands, queue, NameOf(queue), state.Clock, payloads));
        crawls.ForEach(crawl => new CrawlImport(commands, crawl).Write());
    }

    /// <summary>
    /// The name of a queue after the migration. A name with the reserved prefix "ww/" is changed, because clients could not reach the
    /// queue.
    /// </summary>
    private string NameOf(OldQueue queue)
    {
        if (!queue.Name.StartsWith(GrantText.Reserved, StringComparison.Ordinal))
        {
            return queue.Name;
        }

        var name = "migrated/" + queue.Name;
        for (var i = 0; Encoding.UTF8.GetByteCount(name) > QueueLimits.QueueNameBytesMax || _old.State.Find(name) is not null; i++)
        {
            name = FormattableString.Invariant($"migrated/{queue.Number}-{i}");
        }

        Log.QueueRenamed(_logger, queue.Name, name);
        return name;
    }

    private void Append(Entry entry)
    {
        _stop.ThrowIfCancellationRequested();
        Group.Append([entry]);
        if (_log.PendingBytes >= FlushBytes)
        {
            _log.Commit();
        }
    }
}
