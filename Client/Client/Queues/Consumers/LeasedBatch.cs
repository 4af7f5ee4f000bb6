using System.Numerics;
using Wetware.Client.Scheduling;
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

    public LeaseHint Hint { get; private set; }

    /// <summary>The time from the command to its messages.</summary>
    public TimeSpan Latency { get; set; }

    public LeaseReply Summary =>
        new(Messages.Count, Hint, Messages is [{ IsAlone: true }, ..], Fitting, Latency)
        {
            IsLimited = Messages is [{ IsLimited: true }, ..],
            IsFar = Messages is [{ StartWithin: > 0 }, ..],
        };

    /// <summary>About how many messages like these fit into one reply, rounded up to a power of two.</summary>
    private int Fitting
    {
        get
        {
            var bytes = 0L;
            foreach (var message in Messages)
            {
                bytes += message.Payload.Length + message.Headers.Length;
            }

            var count = bytes == 0 ? QueueLimits.LeaseCountMax : (long)QueueLimits.LeaseBytesMax * Messages.Count / bytes;
            return (int)BitOperations.RoundUpToPowerOf2((uint)Math.Clamp(count, 1, QueueLimits.LeaseCountMax));
        }
    }

    /// <summary>Reads the reply to a command that has succeeded, and owns the command from now on.</summary>
    /// <returns>False if the reply omits the payload of a message, which must then be fetched separately.</returns>
    public bool Read(PooledCommand command)
    {
        Invariant.Check(_command is null && command.Status == QueueStatus.Ok);
        _command = command;
        using var message = new ScratchReader(command.Reply);
        var wire = message.GetRoot<Wire.Reply.Reader>();
        var hint = (LeaseHint)wire.Failed;
        Hint = hint is LeaseHint.NeedsIdleConsumer or LeaseHint.Backlog or LeaseHint.Drained or LeaseHint.NearLimit ? hint : LeaseHint.None;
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
        (_command, Damaged, Hint) = (null, [], LeaseHint.None);
    }
}
