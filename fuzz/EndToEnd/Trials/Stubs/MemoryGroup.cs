using System.Buffers;
using Wetware.Host.Consensus.Proposals;
using Wetware.Host.Replication;
using Wetware.Host.Services.Queues;
using Wetware.Host.Services.Queues.Local;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wetware.Queue;
using static Wetware.Fuzz.EndToEnd.Trials.Stubs.Trial;

namespace Wetware.Fuzz.EndToEnd.Trials.Stubs;

/// <summary>The real queues and keys of a group, without consensus.</summary>
internal sealed class MemoryGroup : IGroupService, IQueueCommands
{
    private ulong _index;

    public ReplicatedQueues Machine { get; } = new(PayloadOptions.InMemory);

    /// <summary>Runs before each request, and can answer in its place.</summary>
    public Func<GroupRequest, Outcome?>? Intercept { get; set; }

    public int Requests { get; private set; }

    public bool IsDown { get; set; }

    public bool IsAboutReplica(in GroupRequest request) => request.Subject > 0;

    public Outcome Serve(GroupRequest request)
    {
        Requests++;
        return Intercept?.Invoke(request) ?? Apply(request);
    }

    public Outcome Apply(GroupRequest request)
    {
        var reply = new ArrayBufferWriter<byte>();
        if (request.Kind == RequestKind.Command)
        {
            Machine.Apply(new(++_index), (ulong)(1_000 * (Now + 1)), request.Bytes.Span, reply);
        }
        else
        {
            Machine.Query(request.Bytes.Span, reply);
        }

        return Outcome.Committed(new(_index), reply.WrittenMemory);
    }

    public QueueReply Execute(QueueCommand command) =>
        QueueCodec.DecodeReply(Apply(new(default, RequestKind.Command, GroupCalls.Encode(command))).Reply);

    public void Commit(params QueueOperation[] operations) =>
        Expect.Equal(QueueStatus.Ok, Execute(QueueCommand.Transact(operations)).Status);

    public bool Has(ReadOnlyMemory<byte> key) => Execute(QueueCommand.Transact(QueueOperation.Expect(key, 0))).Status != QueueStatus.Ok;

    public ReservedKeys KeysOf(string service) =>
        new(service, this, query => Task.FromResult(Serve(new(default, RequestKind.Query, query)).Reply.ToArray()));

    public ValueTask<Outcome> ServeAsync(GroupRequest request, Recipient recipient, CancellationToken stop) => new(Serve(request));

    public ValueTask<QueueReply> ExecuteAsync(QueueCommand command, CancellationToken cancellationToken = default) => new(Execute(command));
}
