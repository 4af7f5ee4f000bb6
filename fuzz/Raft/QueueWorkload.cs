using System.Buffers;
using System.Buffers.Binary;
using System.Collections.Immutable;
using Wetware.Core;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Host.Services.Queues.Local;
using Wetware.Linearizability;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wetware.Testing.Simulations;
using Wire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Fuzz.Raft;

/// <summary>
/// Clients of the real <c>QueueMachine</c>, used as a FIFO queue. A dequeue is a lease that does not expire during the run, and the
/// client's next command acks it. All commands use command sessions, which recognize retries, so a command with an unknown outcome can be
/// repeated. Once a client has seen cluster level 9, its ack shares a batch with its next call.
/// </summary>
internal sealed class QueueWorkload(IScript<QueueCall<long>> script) : IWorkload
{
    private const uint LeaseMilliseconds = 24 * 60 * 60 * 1000;

    private readonly Testimony<ImmutableArray<long>, QueueCall<long>, object?> _testimony = new(Model.Queue<long>());
    private readonly Dictionary<int, Session> _sessions = [];
    private readonly List<(int Client, CommandKind Kind, int Operation)> _requests = [];

    public bool HasSessions => true;

    public long Answered => _testimony.Answered;

    public bool IsDone => script.IsDone;

    public CheckResult Search() => _testimony.Search();

    public static EndlessScript<QueueCall<long>> Endless(ulong seed)
    {
        var random = new Prng(seed);
        var written = 0L;
        return new(() => random.Chance(0.5) ? QueueCall<long>.Enqueue(++written) : QueueCall<long>.Dequeue());
    }

    public IReplicatedState NewMachine() => new ReplicatedQueues(MemoryPayloadFiles.Tiny);

    public bool TryBegin(int client, out ClientRequest request)
    {
        request = default;
        if (!_sessions.TryGetValue(client, out var session))
        {
            _sessions.Add(client, session = new());
        }

        if (session.Id == 0)
        {
            request = Request(client, session, QueueCommand.OpenSession, -1);
        }
        else if (session.Queue == QueueId.None)
        {
            request = Request(client, session, QueueCommand.CreateQueue("line", QueueOptions.Default), -1);
        }
        else if (session is { Leased: { } token, HasBatches: false })
        {
            session.Leased = null;
            request = Request(client, session, QueueCommand.Transact(QueueOperation.Ack(session.Queue, token)), -1);
        }
        else if (script.TryNext(client, out var call))
        {
            var command =
                call.Verb == Verb.Enqueue
                    ? QueueCommand.Transact(QueueOperation.Enqueue(session.Queue, BitConverter.GetBytes(call.Value)))
                    : QueueCommand.Lease(session.Queue, 1, LeaseMilliseconds) with
                    {
                        ReportsBacklog = true,
                    };
            request = Request(client, session, command, _testimony.Invoke(client, call));
        }
        else
        {
            return false;
        }

        return true;
    }

    public void Applied(ulong number, LogIndex index, ReadOnlySpan<byte> reply)
    {
        var operation = _requests[(int)number - 1].Operation;
        if (operation >= 0 && QueueCodec.DecodeReply(reply.ToArray()).Status == QueueStatus.Ok)
        {
            // A retried command gets a second log entry, but takes effect at its first one.
            _ = _testimony.Place(operation, index);
        }
    }

    public void Answer(ulong number, LogIndex index, ReadOnlySpan<byte> reply)
    {
        var (client, kind, operation) = _requests[(int)number - 1];
        var session = _sessions[client];
        var answer = DecodeLast(reply.ToArray());
        if (answer.Status == QueueStatus.SessionUnknown)
        {
            // The session has expired, so the outcome of the operation stays unknown.
            (session.Id, session.Leased) = (0, null);
            return;
        }

        if (answer.Status != QueueStatus.Ok)
        {
            throw new SimulationFailure($"{kind} was answered with {answer.Status}");
        }

        switch (kind)
        {
            case CommandKind.OpenSession:
                (session.Id, session.Next) = (answer.Session, 1);
                break;
            case CommandKind.CreateQueue:
                session.Queue = answer.Queue;
                break;
            case CommandKind.Lease when answer.Messages.Count > 0:
                session.Leased = answer.Messages[0].Token;
                session.HasBatches = (LeaseHint)answer.Failed is LeaseHint.Backlog or LeaseHint.Drained;
                _testimony.Return(operation, BinaryPrimitives.ReadInt64LittleEndian(answer.Messages[0].Payload.Span));
                break;
            case CommandKind.Lease:
                _testimony.Return(operation, null);
                break;
            default:
                if (operation >= 0)
                {
                    _testimony.Return(operation, "ok");
                }

                break;
        }
    }

    public void Abandon(ulong number) => throw new InvalidOperationException("what carries a session is never abandoned");

    public void End() => script.End();

    public string? Check() => _testimony.Check();

    /// <summary>Decodes the reply to a command, or to the last command of a batch.</summary>
    private static QueueReply DecodeLast(byte[] reply)
    {
        var whole = QueueCodec.DecodeReply(reply);
        if (whole.HasRefusals)
        {
            throw new SimulationFailure("a command of a batch was refused");
        }

        using var message = new ScratchReader(reply);
        var wire = message.GetRoot<Wire.Reply.Reader>();
        return wire.Which == Wire.Reply.Which.Batch && wire.Batch.HasLease ? QueueCodec.DecodeReply(wire.Batch.Lease.ToArray()) : whole;
    }

    private ClientRequest Request(int client, Session session, QueueCommand command, int operation)
    {
        var bytes = new ArrayBufferWriter<byte>();
        var (id, sequence) = session.Id == 0 ? (0UL, 0UL) : (session.Id, session.Next++);
        if (session.Leased is { } token)
        {
            using var message = new Capnp.MessageBuilder();
            var wire = message.InitRoot<Wire.Command.Builder>();
            wire.Session = id;
            wire.Sequence = sequence;
            var lease = command.Kind == CommandKind.Lease ? command : null;
            BatchCodec.Write(wire.InitBatch(), [QueueOperation.Ack(session.Queue, token), .. command.Operations], [], lease);
            message.WriteTo(bytes);
            session.Leased = null;
        }
        else
        {
            QueueCodec.Encode(command, id, sequence, bytes);
        }

        _requests.Add((client, command.Kind, operation));
        return new((ulong)_requests.Count, bytes.WrittenSpan.ToArray(), IsQuery: false);
    }

    private sealed class Session
    {
        public ulong Id { get; set; }

        public ulong Next { get; set; }

        public QueueId Queue { get; set; }

        public LeaseToken? Leased { get; set; }

        public bool HasBatches { get; set; }
    }
}
