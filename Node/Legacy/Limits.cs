using Wetware.Protocol.Queues;

namespace Wetware.Queue;

/// <summary>The former name of <see cref="QueueLimits"/>, whose constants it repeats.</summary>
public static class Limits
{
    /// <inheritdoc cref="QueueLimits.CommandBytesMax"/>
    public const int CommandBytesMax = QueueLimits.CommandBytesMax;

    /// <inheritdoc cref="QueueLimits.DelayMillisecondsMax"/>
    public const ulong DelayMillisecondsMax = QueueLimits.DelayMillisecondsMax;

    /// <inheritdoc cref="QueueLimits.KeyBytesMax"/>
    public const int KeyBytesMax = QueueLimits.KeyBytesMax;

    /// <inheritdoc cref="QueueLimits.KeysMax"/>
    public const int KeysMax = QueueLimits.KeysMax;

    /// <inheritdoc cref="QueueLimits.LeaseBytesMax"/>
    public const int LeaseBytesMax = QueueLimits.LeaseBytesMax;

    /// <inheritdoc cref="QueueLimits.LeaseCountMax"/>
    public const int LeaseCountMax = QueueLimits.LeaseCountMax;

    /// <inheritdoc cref="QueueLimits.MessagesMax"/>
    public const int MessagesMax = QueueLimits.MessagesMax;

    /// <inheritdoc cref="QueueLimits.OffsetSpanMax"/>
    public const ulong OffsetSpanMax = QueueLimits.OffsetSpanMax;

    /// <inheritdoc cref="QueueLimits.OperationsMax"/>
    public const int OperationsMax = QueueLimits.OperationsMax;

    /// <inheritdoc cref="QueueLimits.PayloadBytesMax"/>
    public const int PayloadBytesMax = QueueLimits.PayloadBytesMax;

    /// <inheritdoc cref="QueueLimits.PayloadBytesTotalMax"/>
    public const long PayloadBytesTotalMax = QueueLimits.PayloadBytesTotalMax;

    /// <inheritdoc cref="QueueLimits.ReplyBytesMax"/>
    public const int ReplyBytesMax = QueueLimits.ReplyBytesMax;

    /// <inheritdoc cref="QueueLimits.ScanBytesMax"/>
    public const int ScanBytesMax = QueueLimits.ScanBytesMax;

    /// <inheritdoc cref="QueueLimits.ScanCountMax"/>
    public const int ScanCountMax = QueueLimits.ScanCountMax;

    /// <inheritdoc cref="QueueLimits.SessionBytesTotalMax"/>
    public const long SessionBytesTotalMax = QueueLimits.SessionBytesTotalMax;

    /// <inheritdoc cref="QueueLimits.SessionIdleMilliseconds"/>
    public const ulong SessionIdleMilliseconds = QueueLimits.SessionIdleMilliseconds;

    /// <inheritdoc cref="QueueLimits.SessionWindow"/>
    public const int SessionWindow = QueueLimits.SessionWindow;

    /// <inheritdoc cref="QueueLimits.SessionsMax"/>
    public const int SessionsMax = QueueLimits.SessionsMax;

    /// <inheritdoc cref="QueueLimits.TimeMillisecondsMax"/>
    public const ulong TimeMillisecondsMax = QueueLimits.TimeMillisecondsMax;

    /// <inheritdoc cref="QueueLimits.QueueNameBytesMax"/>
    public const int TopicNameBytesMax = QueueLimits.QueueNameBytesMax;

    /// <inheritdoc cref="QueueLimits.QueuesMax"/>
    public const int TopicsMax = QueueLimits.QueuesMax;
}
