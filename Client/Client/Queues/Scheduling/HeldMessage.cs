namespace Wetware.Client.Scheduling;

/// <summary>What a <see cref="ConsumerCore"/> knows of a leased message. A driver derives from it, and can reuse it once it is free.</summary>
internal class HeldMessage
{
    /// <summary>The number of its partition.</summary>
    public int Partition { get; set; }

    /// <summary>The bytes of its payload and headers.</summary>
    public int Bytes { get; set; }

    /// <summary>Whether it may have crashed an earlier consumer, so that only other suspects of its lease may run beside it.</summary>
    public bool IsSuspect { get; set; }

    /// <summary>Whether nothing in the cluster waits for its ack.</summary>
    public bool AckCanWait { get; set; }

    /// <summary>Whether its lease is lost.</summary>
    public virtual bool IsLost => false;

    /// <summary>Written only by the core, like the following properties.</summary>
    public MessageStage Stage { get; set; }

    /// <summary>When it began to wait for a handler, and then when it got one.</summary>
    public TimeSpan Since { get; set; }

    /// <summary>When its handler became overdue. The grace period counts from then, also if the whole process has stood still.</summary>
    public TimeSpan CancelledAt { get; set; }

    /// <summary>Its index in the list of held messages.</summary>
    public int Index { get; set; }
}
