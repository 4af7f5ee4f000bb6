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

    /// <summary>Whether it is the next of the previous message's group, so that the two are part of a run.</summary>
    public bool Follows { get; set; }

    /// <summary>How long after its lease it can start, if its queue has limits. Zero means at once.</summary>
    public TimeSpan? StartWithin { get; set; }

    /// <summary>The most time that can have passed between its lease and its arrival.</summary>
    public TimeSpan Age { get; set; }

    /// <summary>Whether its lease is lost.</summary>
    public virtual bool IsLost => false;

    /// <summary>Written only by the core, like the following properties.</summary>
    public MessageStage Stage { get; set; }

    /// <summary>When it began to wait for a handler, and then when it got one.</summary>
    public TimeSpan Since { get; set; }

    /// <summary>When its handler became overdue. The grace period counts from then, also if the whole process has stood still.</summary>
    public TimeSpan CancelledAt { get; set; }

    /// <summary>From this time on, it goes back instead of starting; <see cref="TimeSpan.MaxValue"/> for never.</summary>
    public TimeSpan StartBy { get; set; }

    /// <summary>The message that is <see cref="MessageStage.Following"/> it; null if there is none.</summary>
    public HeldMessage? Next { get; set; }

    /// <summary>
    /// Whether the command for another message of its run ends its lease too: the ack or nack of a later one, or the return of an earlier one.
    /// </summary>
    public bool IsCovered { get; set; }

    /// <summary>Its index in the list of held messages.</summary>
    public int Index { get; set; }
}
