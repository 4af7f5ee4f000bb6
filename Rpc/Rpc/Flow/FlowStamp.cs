namespace Wetware.Rpc.Flow;

/// <summary>The state of the flow when a message was sent. Its answer is compared with this state.</summary>
/// <param name="Bytes">The message's size.</param>
/// <param name="SentAt">When it was sent, in nanoseconds.</param>
/// <param name="DeliveredBytes">The number of bytes that had been answered by then.</param>
/// <param name="DeliveredAt">When the latest of them were answered.</param>
/// <param name="IsAppLimited">Whether too little was in flight to measure the link's rate.</param>
public readonly record struct FlowStamp(long Bytes, long SentAt, long DeliveredBytes, long DeliveredAt, bool IsAppLimited);
