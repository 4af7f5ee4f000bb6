using System.Buffers;
using Wetware.Core;
using Wetware.Fuzz.Programs;
using Wetware.Fuzz.Raft;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Host.Services.Queues.Local;
using Wetware.Protocol.Queues;
using Wetware.Queue.Tests;
using Wetware.Queue.Tests.Programs;
using Wetware.Testing;
using Wetware.Testing.Simulations;

namespace Wetware.Fuzz.Tests;

/// <summary>
/// Concurrent clients use all verbs of queues and keys on a simulated cluster with faults. The order of the log must respect real time, and
/// the model must give the same answers in that order.
/// </summary>
[Long]
public sealed class QueueVerbTests
{
    [Fact]
    public void All_verbs_are_linearizable() => Property.Check(QueuePrograms.Calls, Run, cases: 12, steps: 200);

    private static void Run(object[] calls)
    {
        var trouble = ProgramRun.Live((ulong)calls.Length, clients: 5, new Workload(new([.. QueuePrograms.Opening, .. calls])));
        Assert.True(trouble is null, trouble);
    }

    private sealed class Workload(Queue<object> calls) : IWorkload
    {
        private readonly List<(QueueCommand? Command, QueueQuery? Query, LogIndex Seen)> _begun = [];
        private readonly List<(LogIndex Index, ulong Number, QueueWorld World)> _states = [(LogIndex.Zero, 0, new(new Model()))];
        private LogIndex _seen;

        public bool HasSessions => false;

        public long Answered { get; private set; }

        public bool IsDone => calls.Count == 0;

        public IReplicatedState NewMachine() => new ReplicatedQueues(MemoryPayloadFiles.Tiny);

        public bool TryBegin(int client, out ClientRequest request)
        {
            (request, var world, var bytes) = (default, _states[^1].World, new ArrayBufferWriter<byte>());
            if (calls.TryDequeue(out var call) && call is Read read)
            {
                _begun.Add((null, read.Query(world.Model), _seen));
                QueueCodec.Encode(_begun[^1].Query!, bytes);
            }
            else if (call is Request asked && asked.Makes(world))
            {
                _begun.Add((asked.Command(world), null, _seen));
                QueueCodec.Encode(_begun[^1].Command!, 0, 0, bytes);
            }
            else
            {
                return false;
            }

            request = new((ulong)_begun.Count, bytes.WrittenSpan.ToArray(), IsQuery: call is Read);
            return true;
        }

        public void Applied(ulong number, LogIndex index, ReadOnlySpan<byte> reply)
        {
            var (command, _, seen) = _begun[(int)number - 1];
            Assert.True(index > seen && index > _states[^1].Index && !_states.Exists(state => state.Number == number));
            _states.Add((index, number, _states[^1].World.Send(new Sent(command!, QueueCodec.DecodeReply(reply.ToArray()).Clock, 0, 0))));
        }

        public void Raised(int level, LogIndex index, ulong time)
        {
            if (index > _states[^1].Index)
            {
                _states.Add((index, 0, _states[^1].World.Send(new Sent(QueueCommand.RaiseLevel(level), time, 0, 0))));
            }
        }

        public void Answer(ulong number, LogIndex index, ReadOnlySpan<byte> reply)
        {
            var (_, query, seen) = _begun[(int)number - 1];
            var (at, applied, world) = _states.FindLast(state => state.Index <= index);
            Assert.True(at >= seen, $"call {number} began after an answer from {seen}, but got one from {at}");
            (_seen, Answered) = (at > _seen ? at : _seen, Answered + 1);
            if (query is null)
            {
                Assert.Equal((applied, QueueWorld.Text(world.Reply)), (number, QueueWorld.Text(QueueCodec.DecodeReply(reply.ToArray()))));
            }
            else if (QueueCodec.DecodeAnswer(reply.ToArray()) is { Status: not QueueStatus.Compacted } answer)
            {
                Read.Compare(world.Model, query, answer);
            }
        }

        public void Abandon(ulong number)
        {
            // The call is kept, because an abandoned command can still be applied.
        }

        public void End() => calls.Clear();

        public string? Check() => null;
    }
}
