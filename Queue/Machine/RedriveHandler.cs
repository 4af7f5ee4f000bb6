using Wetware.Capnp;
using Wetware.Protocol.Queues;
using Wetware.Queue.Sessions;
using Wire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Queue.Machine;

/// <summary>
/// Moves dead letters (messages that have used up their attempts) back to their source queue. The same command removes a message and adds
/// it again, so each message moves exactly once.
/// </summary>
/// <param name="state">The queues and messages.</param>
/// <param name="reply">Receives the outcomes.</param>
internal sealed class RedriveHandler(QueueState state, ReplyWriter reply)
{
    public void Execute(Wire.Command.Reader command)
    {
        if (Read(command) is not var (from, to, offsets))
        {
            reply.Status(QueueStatus.Malformed, 0, state.Clock);
            return;
        }

        var (queue, source) = (state.Queues.Find(from), state.Queues.Find(to));
        if (queue is null || source is null)
        {
            reply.Status(state.Queues.WhyAbsent(queue is null ? from : to), 0, state.Clock);
            return;
        }

        var bytes = offsets.Select(queue.Index.Find).Sum(slot => slot == 0 ? 0L : state.Messages.Read(slot).Payload.Length);
        if (queue == source || bytes > QueueLimits.CommandBytesMax)
        {
            reply.Status(QueueStatus.Malformed, 0, state.Clock);
            return;
        }

        // Once one message does not fit, none after it moves. A smaller one would overtake an earlier message of its message group.
        var isFull = false;
        reply.BeginOutcomes(offsets.Length, state.Clock);
        for (var i = 0; i < offsets.Length; i++)
        {
            var slot = FindLetter(queue, offsets[i], source);
            isFull |= slot != 0 && !state.Lifecycle.HasRoom(source, slot);
            var outcome =
                slot == 0 ? OperationOutcome.Absent
                : isFull ? OperationOutcome.LimitReached
                : OperationOutcome.Done;
            reply.Outcome(i, outcome, outcome == OperationOutcome.Done ? state.Lifecycle.Move(queue, slot, source) : 0);
        }

        reply.Finish();
    }

    private static (QueueId From, QueueId To, ulong[] Offsets)? Read(Wire.Command.Reader command)
    {
        try
        {
            var (wire, list) = (command.Redrive, command.Redrive.Offsets);
            if (list.Count > QueueLimits.RedriveCountMax)
            {
                return null;
            }

            var offsets = new ulong[list.Count];
            for (var i = 0; i < offsets.Length; i++)
            {
                offsets[i] = list[i];
            }

            return (new(wire.Queue), new(wire.Source), offsets);
        }
        catch (DecodeException)
        {
            return null;
        }
    }

    /// <returns>The slot of the dead letter at this offset; 0 if it is missing, is leased, or came from another source queue.</returns>
    private int FindLetter(LiveQueue queue, ulong offset, LiveQueue source) =>
        state.Letters.Find(queue, offset)?.IsFrom(source) == true
        && offset >= Retention.FirstVisible(state, queue)
        && queue.Index.Find(offset) is var slot
        && state.Messages.Read(slot).State != MessageState.Leased
            ? slot
            : 0;
}
