using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Client;

/// <summary>
/// The reply to a consumer's last lease command. The bytes of its messages are valid until the next lease command, which reuses this
/// object.
/// </summary>
internal sealed class LeasedBatch
{
    private PooledCommand? _command;

    public List<LeasedMessage> Messages { get; } = [];

    /// <inheritdoc cref="QueueReply.Damaged"/>
    public IReadOnlyList<WetwareException> Damaged { get; private set; } = [];

    /// <inheritdoc cref="QueueReply.NeedsIdleConsumer"/>
    public bool NeedsIdleConsumer { get; private set; }

    /// <summary>Reads the reply to a command that has succeeded, and owns the command from now on.</summary>
    /// <returns>False if the reply omits the payload of a message, which must then be fetched separately.</returns>
    public bool Read(PooledCommand command)
    {
        Invariant.Check(_command is null && command.Status == QueueStatus.Ok);
        _command = command;
        using var message = new ScratchReader(command.Reply);
        var wire = message.GetRoot<Wire.Reply.Reader>();
        NeedsIdleConsumer = wire.Failed == QueueReply.NeedsIdleMark;
        for (var i = 0; i < Math.Min(command.Messages, QueueLimits.LeaseCountMax); i++)
        {
            Messages.Add(QueueCodec.Borrow(wire.Messages[i]));
        }

        return !Messages.Exists(static one => one.IsLeftOut);
    }

    /// <summary>Replaces the messages by those of a reply whose missing bytes have been fetched.</summary>
    public void Replace(QueueReply reply)
    {
        Messages.Clear();
        Messages.AddRange(reply.Messages);
        Damaged = reply.Damaged;
    }

    /// <summary>Forgets the messages, and returns the command with their bytes to its pool.</summary>
    public void Clear()
    {
        Messages.Clear();
        _command?.Return();
        (_command, Damaged, NeedsIdleConsumer) = (null, [], false);
    }
}
