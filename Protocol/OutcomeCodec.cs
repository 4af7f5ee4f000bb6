using Wetware.Core;

namespace Wetware.Protocol;

/// <summary>Encodes and decodes the outcomes of Raft proposals.</summary>
internal static class OutcomeCodec
{
    public static void Write(Wire.Outcome.Builder wire, in Outcome outcome)
    {
        switch (outcome.Kind)
        {
            case OutcomeKind.Committed:
                var committed = wire.InitCommitted();
                committed.Index = outcome.Index.Value;
                committed.SetReply(outcome.Reply.Span);
                break;
            case OutcomeKind.Dropped:
                wire.SetDropped(outcome.Reason);
                break;
            case OutcomeKind.Refused:
                wire.SetRefused(outcome.Reason);
                wire.IsFull = outcome.IsFull;
                break;
            default:
                wire.SetUnknown(outcome.Reason);
                break;
        }
    }

    /// <summary>Decodes an outcome. An unknown kind means that the outcome is unknown.</summary>
    /// <param name="wire">The outcome.</param>
    /// <param name="reply">The buffer that receives the reply; null to allocate a new array.</param>
    public static Outcome Read(Wire.Outcome.Reader wire, PooledBuffer? reply = null) =>
        wire.Which switch
        {
            Wire.Outcome.Which.Committed => Outcome.Committed(
                new LogIndex(wire.Committed.Index),
                reply is null ? wire.Committed.Reply.ToArray() : reply.Set(wire.Committed.Reply.Span)
            ),
            Wire.Outcome.Which.Dropped => Outcome.Dropped(wire.Dropped.ToString()),
            Wire.Outcome.Which.Refused => Outcome.Refused(wire.Refused.ToString()) with { IsFull = wire.IsFull },
            Wire.Outcome.Which.Unknown => Outcome.Unknown(wire.Unknown.ToString()),
            _ => Outcome.Unknown("the node's answer is of an unknown kind"),
        };
}
