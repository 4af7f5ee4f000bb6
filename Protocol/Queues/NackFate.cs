namespace Wetware.Protocol.Queues;

/// <summary>What a nack has done to its message. It is the offset of the nack's outcome, if the consumer has asked for it.</summary>
internal enum NackFate
{
    /// <summary>Nobody has asked, or the cluster level is below 9.</summary>
    Unknown = 0,
    Retried = 1,
    Dead = 2,
}
