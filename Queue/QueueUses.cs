using Wetware.Protocol.Queues;

namespace Wetware.Queue;

/// <summary>
/// What a queue of clients records from cluster level 11 on: its purpose, its consumers, and since when its offsets mean its messages.
/// Immutable, so a snapshot can share it.
/// </summary>
/// <remarks>
/// A backup has the offsets below 7. A publish at time 500 gets offset 7, and then the backup is restored. The next publish, at time 900,
/// gets offset 7 too, and sets <see cref="ResumedAt"/>. The result of the first publish is older than that, and so names no message.
/// </remarks>
internal sealed record QueueUses
{
    /// <summary>The value of <see cref="ResumedAt"/> between a recovery and the next publish.</summary>
    public const ulong NotYet = ulong.MaxValue;

    public static QueueUses None { get; } = new();

    public QueueTraits Traits { get; init; }

    /// <summary>
    /// Who has leased its messages, or has declared a handler. A silent consumer may only be idle or stopped, so none expires.
    /// </summary>
    public Consumer[] Consumers { get; init; } = [];

    /// <summary>
    /// No earlier publish is known to be one of this queue. It is the time of its creation, until a second recovery makes it the
    /// <see cref="ResumedAt"/> of the first.
    /// </summary>
    public ulong Since { get; init; }

    /// <summary>The time of the first publish after the last recovery; 0 if there was no recovery, or it was below level 11.</summary>
    public ulong ResumedAt { get; init; }

    public bool IsEmpty => this is { Traits: QueueTraits.None, Consumers: [], Since: 0, ResumedAt: 0 };

    public ulong Hash
    {
        get
        {
            var hash = IsEmpty ? 0 : StateHash.Mix(StateHash.Mix(Since, (ulong)Traits), ResumedAt);
            foreach (var consumer in Consumers)
            {
                hash = StateHash.Mix(hash ^ consumer.Tag, StateHash.Of(consumer.Name));
            }

            return hash;
        }
    }

    public bool Has(QueueTraits trait) => (Traits & trait) != 0;

    public bool HasConsumer(uint tag)
    {
        foreach (var consumer in Consumers)
        {
            if (consumer.Tag == tag)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether a known application other than this one consumes the queue.</summary>
    public bool HasOther(uint tag) => Array.Exists(Consumers, one => one.Tag > ApplicationTag.Earlier && one.Tag != tag);

    /// <summary>Adds a consumer, or gives one its name. It takes the place of <see cref="ApplicationTag.Earlier"/>.</summary>
    public QueueUses WithConsumer(Consumer added)
    {
        var others = Array.FindAll(Consumers, known => known.Tag != added.Tag && known.Tag != ApplicationTag.Earlier);
        if (
            added.Tag != ApplicationTag.Anonymous
            && others.Count(static one => one.Tag != ApplicationTag.Anonymous) >= QueueLimits.ConsumersMax - 1
        )
        {
            return HasConsumer(ApplicationTag.Anonymous) ? this : WithConsumer(new(ApplicationTag.Anonymous, []));
        }

        return this with
        {
            Consumers = [.. others, added],
        };
    }

    public QueueUses AfterRecovery() => ResumedAt == NotYet ? this : this with { Since = Math.Max(Since, ResumedAt), ResumedAt = NotYet };

    /// <param name="Tag">The <see cref="ApplicationTag"/> of its application.</param>
    /// <param name="Name">The name of that application in UTF-8; empty unless it has declared a handler.</param>
    internal readonly record struct Consumer(uint Tag, byte[] Name);
}
