using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Host.Tests.Queues;

/// <summary>A client's real route to its node, which records transactions and can disturb them. It takes one command at a time.</summary>
internal sealed class RecordingRoute(QueueRoute route) : ICommandTarget
{
    /// <summary>The encoded operations and the status of each committed attempt, such as "Run of 2, Enqueue: Ok".</summary>
    public List<string> Committed { get; } = [];

    /// <summary>Changes the encoded bytes of each transaction on their way to the node.</summary>
    public Action<byte[]>? Damage { get; set; }

    /// <summary>Makes the client of a queue send all further commands for its group through a new recording route.</summary>
    public static RecordingRoute Install(MessageQueue queue)
    {
        var commands = queue.Binding.Commands;
        var recording = new RecordingRoute(new QueueRoute(commands.Session));
        SendersOf(commands)[queue.Group] = new QueueSender(recording, queue.Group);
        return recording;
    }

    public int LevelOf(GroupId group) => route.LevelOf(group);

    public async ValueTask<Outcome> ProposeAsync(
        GroupId group,
        ReadOnlyMemory<byte> command,
        PooledBuffer reply,
        CancellationToken cancellationToken
    )
    {
        if (DescribeTransaction(command) is not { } operations)
        {
            return await route.ProposeAsync(group, command, reply, cancellationToken);
        }

        var bytes = command.ToArray();
        Damage?.Invoke(bytes);
        var outcome = await route.ProposeAsync(group, bytes, reply, cancellationToken);
        if (outcome.Kind != OutcomeKind.Committed)
        {
            return outcome;
        }

        Committed.Add($"{operations}: {QueueCodec.DecodeReply(outcome.Reply).Status}");
        return outcome;
    }

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_senders")]
    private static extern ref ConcurrentDictionary<GroupId, QueueSender> SendersOf(PinnedCommands commands);

    private static string? DescribeTransaction(ReadOnlyMemory<byte> command)
    {
        using var message = new ScratchReader(command);
        var wire = message.GetRoot<Wire.Command.Reader>();
        if (wire.Which != Wire.Command.Which.Transact)
        {
            return null;
        }

        var operations = new List<string>();
        foreach (var operation in wire.Transact)
        {
            operations.Add(operation.Which == Wire.Operation.Which.Run ? $"Run of {operation.Run.Count}" : operation.Which.ToString());
        }

        return string.Join(", ", operations);
    }
}
