using System.Buffers;
using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Core;
using Wetware.Host;
using Wetware.Host.Consensus.Storage;
using Wetware.Host.Services.Queues.Local;
using Wetware.Protocol.Queues;
using Wetware.Queue;
using Wetware.Raft;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Files;

namespace Wetware.Bench.Queue;

/// <summary>A <c>QueueMachine</c> with the files and snapshots of a node.</summary>
internal sealed class DiskReplica : IDisposable
{
    private static readonly GroupId s_group = new(1);
    private readonly ArrayBufferWriter<byte> _command = new();
    private readonly ArrayBufferWriter<byte> _reply = new();
    private readonly WriteAheadLog _log;

    public DiskReplica(string folder)
    {
        Directory.CreateDirectory(folder);
        _log = WriteAheadLog.Open(new DiskFileSystem(folder), new LogOptions { Identity = new(1, new(1), 1) });
        Machine = new(PayloadFiles.Beside(_log, WetwareOptions.Default.PayloadCacheBytes, NullLogger.Instance));
        if (_log.Group(s_group).LatestSnapshot is { } latest)
        {
            Machine.Restore(new StoredState(_log.Snapshots.Open(s_group, latest), NullLogger.Instance));
        }
    }

    public QueueMachine Machine { get; }

    public QueueReply Do(QueueCommand command)
    {
        _command.ResetWrittenCount();
        _reply.ResetWrittenCount();
        QueueCodec.Encode(command, 0, 0, _command);
        Machine.Apply(Machine.Applied.Next, Machine.Applied.Value, _command.WrittenSpan, _reply);
        var reply = QueueCodec.DecodeReply(_reply.WrittenMemory);
        Invariant.Check(reply.Status == QueueStatus.Ok);
        return reply;
    }

    public QueueAnswer Ask(QueueQuery query)
    {
        _command.ResetWrittenCount();
        _reply.ResetWrittenCount();
        QueueCodec.Encode(query, _command);
        Machine.Query(_command.WrittenSpan, _reply);
        return QueueCodec.DecodeAnswer(_reply.WrittenMemory);
    }

    public void Store()
    {
        var group = _log.Group(s_group);
        using var writer = _log.Snapshots.Begin(s_group, new(Machine.Applied, new(1), ConfState.OfVoters(new NodeId(1))));
        var output = new SnapshotOutput(writer);
        Machine.Snapshot(output);
        output.Flush();
        group.Install(writer.Complete());
        _log.Commit();
        _log.Snapshots.Prune(group);
    }

    public void Dispose()
    {
        Machine.Dispose();
        _log.Dispose();
    }
}
