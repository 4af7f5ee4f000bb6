namespace Wetware.Rpc.Flow;

/// <summary>
/// The state of the flow when a message was sent. When the answer arrives, the flow controller compares this state with the current one, to
/// measure rate and delay.
/// </summary>
/// <param name="Bytes">The message's size in bytes.</param>
/// <param name="SentAt">When it was sent, in nanoseconds.</param>
/// <param name="DeliveredBytes">The number of bytes that had been answered by then.</param>
/// <param name="DeliveredAt">
/// When the latest answer before the send arrived, in nanoseconds. Equal to <c>SentAt</c> if nothing was in flight.
/// </param>
/// <param name="IsAppLimited">Whether too little was in flight to measure the link's rate.</param>
internal readonly record struct FlowStamp(long Bytes, long SentAt, long DeliveredBytes, long DeliveredAt, bool IsAppLimited);
