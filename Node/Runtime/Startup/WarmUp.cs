using System.Buffers;
using System.Runtime;
using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Host.Services.Queues.Local;
using Wetware.Protocol.Queues;
using Wetware.Raft;

namespace Wetware.Host.Startup;

/// <summary>
/// Makes the JIT compile the code of the first write on another core, while the node opens its folder and its listeners. Four fifths of a
/// start are otherwise compilation on one thread. The warm-up works on in-memory objects of its own, and touches no state of the node.
/// </summary>
internal static class WarmUp
{
    /// <summary>
    /// Starts the warm-up, unless the code is already compiled, either ahead of time or for an earlier node in this process.
    /// </summary>
    public static void Begin()
    {
        var compiled = JitInfo.GetCompiledMethodCount(currentThread: true);
        if (HasSpareCore() && JitInfo.GetCompiledMethodCount(currentThread: true) > compiled)
        {
            _ = Task.Factory.StartNew(Run, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        }
    }

    /// <summary>Exercises the write path, in the order in which a starting node needs the code.</summary>
    /// <returns>Whether the test message was published and the test entry was committed.</returns>
    public static bool Run() => Publish() & Commit();

    /// <summary>
    /// Whether there is a second core for the warm-up. It is not inlined, because the caller checks whether this call triggers the JIT, to
    /// learn whether the assembly was compiled ahead of time.
    /// </summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static bool HasSpareCore() => Environment.ProcessorCount > 1;

    private static bool Publish()
    {
        using var queues = new ReplicatedQueues(Queue.PayloadOptions.InMemory);
        Apply(QueueCommand.RaiseLevel(Protocol.ClusterLevel.Implemented), session: 0);
        var session = Apply(QueueCommand.OpenSession, session: 0).Session;
        Apply(QueueCommand.CreateQueue("q", QueueOptions.Default), session);
        _ = queues.Ask(QueueQuery.Queues);
        return Apply(QueueCommand.Transact(QueueOperation.Enqueue(queues.Current.Find("q"), new byte[1])), session).Status
            == QueueStatus.Ok;

        QueueReply Apply(QueueCommand command, ulong session)
        {
            var (bytes, reply, index) = (new ArrayBufferWriter<byte>(), new ArrayBufferWriter<byte>(), queues.Current.Applied.Next);
            QueueCodec.Encode(command, session, sequence: session == 0 ? 0 : index.Value - 2, bytes);
            queues.Apply(index, time: index.Value, bytes.WrittenSpan, reply);
            return QueueCodec.DecodeReply(reply.WrittenMemory);
        }
    }

    private static bool Commit()
    {
        var id = new NodeId(1);
        var log = new MemoryStorage();
        var ready = new Ready();
        log.Install(new Snapshot(new SnapshotMetadata(new LogIndex(1), new Term(1), ConfState.OfVoters(id)), ReadOnlyMemory<byte>.Empty));
        var node = new RawNode(
            new RaftConfig
            {
                Id = id,
                Storage = log,
                Seed = 1,
                Applied = new LogIndex(1),
            }
        );
        node.Campaign();
        Settle();
        _ = node.Propose(new byte[1]);
        node.Tick();
        Settle();
        return node.Applied == node.LastIndex;

        void Settle()
        {
            while (node.HasReady)
            {
                node.Ready(ready);
                log.Append(ready.Entries.Span);
                node.Advance();
            }
        }
    }
}
