using Wetware.Protocol.Queues;

namespace Wetware.Queue;

/// <summary>Executes lease commands.</summary>
/// <param name="state">The queues and messages.</param>
/// <param name="reply">Receives the leased messages.</param>
internal sealed class LeaseHandler(QueueState state, ReplyWriter reply)
{
    private readonly int[] _leased = new int[QueueLimits.LeaseCountMax];

    /// <summary>Leases ready messages, up to the limits of the command and of the machine.</summary>
    public void Lease(scoped in CommandReader command)
    {
        var visibility = command.LeaseVisibility;
        if (visibility is 0 or > (uint)QueueLimits.DelayMillisecondsMax || command.LeaseCount > QueueLimits.LeaseCountMax)
        {
            reply.Status(QueueStatus.Malformed, 0, state.Clock);
            return;
        }

        if (state.Queues.Find(command.LeaseQueue) is not { } queue)
        {
            reply.Status(state.Queues.WhyAbsent(command.LeaseQueue), 0, state.Clock);
            return;
        }

        var bytesMax = command.LeaseBytes is 0 or > QueueLimits.LeaseBytesMax ? QueueLimits.LeaseBytesMax : (int)command.LeaseBytes;
        var count = 0;
        var bytes = 0;
        DueWork.CatchUp(state, queue, (int)command.LeaseCount);
        var (visible, skipped) = (Retention.FirstVisible(state, queue), 0);
        while (
            count < command.LeaseCount
            && skipped < QueueLimits.LeaseCountMax
            && !(command.LeaseIdleOnly && queue.Lanes?.HasIdle == false)
            && state.Offer(queue) is not 0 and var first
        )
        {
            if (state.Messages.OffsetOf(first) < visible || DueWork.HasExpired(state, first))
            {
                state.Discard(queue, first);
                skipped++;
                continue;
            }

            bytes += state.Messages.Read(first).Payload.Length;
            if (count > 0 && bytes > bytesMax)
            {
                break;
            }

            _leased[count++] = state.LeaseNext(queue, visibility);
        }

        reply.BeginMessages(count, state.Clock);
        for (var i = 0; i < count; i++)
        {
            var slot = _leased[i];
            var priority = state.Messages.Read(slot).Priority;
            var isLarge = state.Messages.Read(slot).Payload.Length > QueueLimits.InlineBytesMax;
            var content = isLarge ? default : state.ReadContent(slot);
            reply.Message(i, state.Messages.OffsetOf(slot), state.Messages.DeliveryOf(slot), content, priority, isLarge);
        }

        reply.Finish();
    }
}
