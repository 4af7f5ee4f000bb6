using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Wetware.Capnp;
using Wetware.Core;
using Wetware.Host.Replication;
using Wetware.Protocol.Queues;
using Wire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Host.Services.Queues;

/// <summary>
/// Takes the detail out of the failures that commands report to a group with an alarm. A consumer must be able to fail its messages then,
/// but their records must not use up the reserve. The node changes a command before it is proposed, so all replicas store the same. Safe
/// for concurrent use.
/// </summary>
internal sealed class FailureDetail(IGroupRouter groups)
{
    /// <summary>The bytes of an error's text that are kept, which usually tell one cause from another.</summary>
    public const int ErrorBytesKept = 64;

    /// <summary>The failures that get a record during one disk alarm. They take about 4 MiB, which the reserve has room for.</summary>
    public const int RecordsMax = 20_000;

    /// <summary>The number of failures since the disk alarm of each group began.</summary>
    private readonly ConcurrentDictionary<GroupId, StrongBox<long>> _counts = new(concurrencyLevel: 1, capacity: 1);

    /// <summary>Returns the command as it is if its group has no alarm, and otherwise without stack traces and with short errors.</summary>
    /// <exception cref="DecodeException">The command is malformed.</exception>
    public ReadOnlyMemory<byte> Fit(GroupId group, ReadOnlyMemory<byte> command)
    {
        var isDiskFull = groups.LacksRoom(group);
        if (!isDiskFull && _counts.ContainsKey(group))
        {
            _counts.TryRemove(group, out _);
        }

        return groups.HasAlarm(group) ? Drop(command, isDiskFull ? _counts.GetOrAdd(group, static _ => new()) : null) : command;
    }

    private static ReadOnlyMemory<byte> Drop(ReadOnlyMemory<byte> command, StrongBox<long>? count)
    {
        using var reader = new MessageReader();
        reader.Open(command);
        var sent = reader.GetRoot<Wire.Command.Reader>();
        var operations = sent.Which == Wire.Command.Which.Across ? sent.Across.Operations : BatchCodec.OperationsOf(sent);
        List<(int Position, bool IsUnrecorded)> changed = [];
        for (var i = 0; i < Math.Min(operations.Count, QueueLimits.OperationsMax); i++)
        {
            var isUnrecorded = count is not null && IsFailure(operations[i]) && Interlocked.Increment(ref count.Value) > RecordsMax;
            if (isUnrecorded || HasDetail(operations[i]))
            {
                changed.Add((i, isUnrecorded));
            }
        }

        if (changed.Count == 0)
        {
            return command;
        }

        using var edited = new MessageBuilder();
        var wire = edited.InitRoot<Wire.Command.Builder>();
        wire.Raw.CopyFrom(sent.Raw);
        var list = wire.Which switch
        {
            Wire.Command.Which.Across => wire.Across.Operations,
            Wire.Command.Which.Batch => wire.Batch.Operations,
            _ => wire.Transact,
        };
        foreach (var (position, isUnrecorded) in changed)
        {
            var operation = list[position];
            operation.IsUnrecorded |= isUnrecorded;
            Shorten(operations[position], operation);
        }

        // The replaced texts still take room in the builder. A copy leaves them behind.
        return QueueCodec.ForAccount(edited.ToArray(), sent.Account);
    }

    private static bool IsFailure(Wire.Operation.Reader operation) =>
        operation.Which == Wire.Operation.Which.MarkDead
        || (operation.Which == Wire.Operation.Which.Nack && (!operation.Nack.GivesBack || !operation.Nack.Error.Utf8.IsEmpty));

    private static bool HasDetail(Wire.Operation.Reader operation) =>
        operation.Which switch
        {
            Wire.Operation.Which.Nack => operation.Nack.Stack.Length > 0 || operation.Nack.Error.Utf8.Length > ErrorBytesKept,
            Wire.Operation.Which.MarkDead => operation.MarkDead.Stack.Utf8.Length > 0
                || operation.MarkDead.Error.Utf8.Length > ErrorBytesKept,
            _ => false,
        };

    private static void Shorten(Wire.Operation.Reader sent, Wire.Operation.Builder operation)
    {
        if (sent.Which == Wire.Operation.Which.Nack)
        {
            var nack = operation.Nack;
            nack.SetError(Queue.Messages.DeadLetterRecord.Shorten(sent.Nack.Error.Utf8, ErrorBytesKept));
            nack.SetStack([]);
        }
        else
        {
            var letter = operation.MarkDead;
            letter.SetError(Queue.Messages.DeadLetterRecord.Shorten(sent.MarkDead.Error.Utf8, ErrorBytesKept));
            letter.SetStack(""u8);
        }
    }
}
