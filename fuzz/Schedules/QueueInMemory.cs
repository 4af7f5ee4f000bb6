using System.Buffers;
using Wetware.Client;
using Wetware.Client.Net;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wetware.Protocol.Wire;
using Wetware.Queue;
using Wetware.Rpc;
using Outcome = Wetware.Protocol.Outcome;

namespace Wetware.Fuzz.Schedules;

/// <summary>A queue service with one queue, without Raft. Its clock stands still, so no lease expires.</summary>
internal sealed class QueueInMemory : IDisposable
{
    private readonly Lock _gate = new();
    private readonly QueueMachine _machine = new();
    private readonly QueueId _id;
    private readonly HeldSession _session;
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _isDisposed;

    public QueueInMemory()
    {
        Execute(QueueCommand.RaiseLevel(ClusterLevel.Max));
        _id = Execute(QueueCommand.CreateQueue("work", default)).Queue;
        using var service = QueueService.Client.Serve(new Server(this));
        _session = HeldSession.Make(wire => wire.SetQueue(service));
        var commands = new QueueCommands(new FixedSession(_session));
        Queue = new(commands, commands.Current, "work", _id, default);
    }

    public MessageQueue Queue { get; }

    public QueueStats Stats
    {
        get
        {
            lock (_gate)
            {
                return _machine.Stats(_id)!.Value;
            }
        }
    }

    /// <summary>The renewal of a lease can still be on its way when a scenario ends.</summary>
    public void Dispose()
    {
        _session.Dispose();
        lock (_gate)
        {
            _isDisposed = true;
            _machine.Dispose();
        }
    }

    private QueueReply Execute(QueueCommand command)
    {
        var bytes = new ArrayBufferWriter<byte>();
        QueueCodec.Encode(command, 0, 0, bytes);
        return QueueCodec.DecodeReply(Apply(bytes.WrittenSpan));
    }

    private ReadOnlyMemory<byte> Apply(ReadOnlySpan<byte> command)
    {
        var reply = new ArrayBufferWriter<byte>();
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            _machine.Apply(_machine.Applied.Next, time: 1, command, reply);
        }

        Interlocked.Exchange(ref _changed, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
        return reply.WrittenMemory;
    }

    private sealed class Server(QueueInMemory node) : QueueService.IServer
    {
        public async ValueTask ProposeAsync(CallContext<QueueService.ProposeParams.Reader, QueueService.ProposeResults.Builder> call)
        {
            var reply = node.Apply(call.Params.Command.Span);
            await Task.Yield();
            OutcomeCodec.Write(call.Results.InitOutcome(), Outcome.Committed(new(1), reply));
            call.Results.Level = (ushort)ClusterLevel.Max;
        }

        public async ValueTask AwaitReadyAsync(
            CallContext<QueueService.AwaitReadyParams.Reader, QueueService.AwaitReadyResults.Builder> call
        )
        {
            for (var changed = Volatile.Read(ref node._changed); node.Stats.Ready == 0; changed = Volatile.Read(ref node._changed))
            {
                await changed.Task.WaitAsync(call.Cancellation);
            }

            call.Results.Ready = true;
        }
    }
}
