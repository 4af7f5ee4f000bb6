using System.Diagnostics;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>The name of a queue command in OpenTelemetry's messaging conventions.</summary>
/// <param name="Name">The name of the operation in Wetware, such as "lease".</param>
/// <param name="Type">The type of the operation in the conventions, such as "receive".</param>
/// <param name="Queue">The queue; none if the command affects several.</param>
/// <param name="Sent">The number of messages that it sends.</param>
internal readonly record struct QueueOperationName(string Name, string Type, QueueId Queue, int Sent)
{
    private const string Settle = "settle";

    /// <summary>The kind of its span.</summary>
    public ActivityKind Kind => Sent > 0 ? ActivityKind.Producer : ActivityKind.Client;

    public static QueueOperationName OfLease(QueueId queue) => new("lease", "receive", queue, 0);

    /// <summary>Names a command; null if it does not affect messages.</summary>
    public static QueueOperationName? Of(PooledCommand command) =>
        command.Given switch
        {
            null when !command.Operations.IsEmpty => Of(command.Operations),
            { Kind: CommandKind.Lease } lease => OfLease(lease.Queue),
            { Kind: CommandKind.Transact, Operations: { Count: > 0 } operations } => Of([.. operations]),
            _ => null,
        };

    private static QueueOperationName Of(ReadOnlySpan<QueueOperation> operations)
    {
        var (kind, queue, isOneKind, sent) = (operations[0].Kind, operations[0].Queue, true, 0);
        foreach (ref readonly var operation in operations)
        {
            isOneKind &= operation.Kind == kind;
            queue = operation.Queue == queue ? queue : default;
            sent += operation.Kind == OperationKind.Enqueue ? 1 : 0;
        }

        var name = !isOneKind
            ? "transact"
            : kind switch
            {
                OperationKind.Enqueue => "publish",
                OperationKind.Ack => "ack",
                OperationKind.Nack when operations[0].IsUnseen => "return",
                OperationKind.Nack => "nack",
                OperationKind.Extend => "extend",
                OperationKind.Revive => "revive",
                _ => "drop",
            };
        return new QueueOperationName(name, sent > 0 ? "send" : Settle, queue, sent);
    }
}
