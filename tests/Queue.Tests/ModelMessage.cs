using Wetware.Protocol.Queues;

namespace Wetware.Queue.Tests;

/// <summary>A message of the model.</summary>
internal sealed class ModelMessage
{
    /// <summary>The <see cref="CohortMax"/> of a suspect that can join half of the suspects at the front of its priority.</summary>
    public const int Unhalved = int.MaxValue;

    public required ulong Offset { get; init; }

    public required byte[] Payload { get; init; }

    public byte[] Headers { get; init; } = [];

    public byte Priority { get; init; }

    /// <summary>The number of its group; 0 for none.</summary>
    public ulong Group { get; init; }

    /// <summary>Whether it is the message of its group that others wait for.</summary>
    public bool Leads => State is MessageState.Ready or MessageState.Delayed or MessageState.Leased;

    /// <summary>When it is removed, unless it is leased or dead; 0 for never.</summary>
    public ulong Expires { get; set; }

    /// <summary>Bytes of the payload and the headers, whose length takes four more.</summary>
    public ulong Bytes => (ulong)(Payload.Length + (Headers.Length == 0 ? 0 : Headers.Length + 4));

    public MessageState State { get; set; }

    public ulong At { get; set; }

    public ulong Order { get; set; }

    public uint Lease { get; set; }

    public uint Attempts { get; set; }

    /// <summary>
    /// What else the consumer held when it leased this message. <c>Batch</c> becomes <c>Busy</c> if the batch had several messages.
    /// </summary>
    public LeaseSharing Sharing { get; set; }

    /// <summary>
    /// Whether it may have crashed its consumer: a lease has expired, or two from level 9 on. It is then leased only with other suspects.
    /// </summary>
    public bool IsSuspect { get; set; }

    /// <summary>With how many suspects, itself included, a suspect can be leased. If that is several, it waits at the front.</summary>
    public int CohortMax { get; set; } = 1;

    public bool HasExpired { get; set; }

    /// <summary>Whether it is at the front of its priority, where the last one to come back is the first.</summary>
    public bool IsReturned { get; set; }

    /// <summary>Whether it waits, and the consumer of its group's leased message has it too.</summary>
    public bool IsLent { get; set; }

    /// <summary>The error of its pending retry; null for none.</summary>
    public string? LastError { get; set; }

    public DeadLetter? Letter { get; set; }

    public ModelMessage Copy() => (ModelMessage)MemberwiseClone();
}
