using System.Text;
using Wetware.Capnp;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Queue.Machine;

/// <summary>
/// Keeps apart the uses of a queue that would take messages from each other, from cluster level 11 on. Whichever comes later is refused.
/// Subscribers get all messages, so they exclude every other use. A consumer deletes messages, so it excludes a log. The queue of a
/// subscriber has no other use, and only one application consumes it.
/// </summary>
internal static class UseRules
{
    /// <summary>Records a consumer, unless the queue refuses it.</summary>
    public static QueueStatus Consume(QueueState state, LiveQueue queue, uint application)
    {
        if (queue.Uses.Has(QueueTraits.Log | QueueTraits.Source))
        {
            return queue.IsSource ? QueueStatus.QueueHasSubscribers : QueueStatus.QueueIsLog;
        }

        if (state.Level >= FeatureLevel.QueueUses && !queue.Uses.HasConsumer(application) && queue.IsOfClients)
        {
            // An operator or an HTTP client has no application.
            if (application != ApplicationTag.Anonymous && queue.Uses.Has(QueueTraits.Subscriber) && queue.Uses.HasOther(application))
            {
                return QueueStatus.QueueInUse;
            }

            Set(state, queue, queue.Uses.WithConsumer(new(application, [])));
        }

        return QueueStatus.Ok;
    }

    /// <summary>The use from which the first subscribers of a queue would take messages.</summary>
    /// <param name="state">The state.</param>
    /// <param name="queue">The queue.</param>
    /// <param name="application">The subscribers' application, which may replace its own consumers.</param>
    public static RivalUse RivalOfSubscribers(QueueState state, LiveQueue queue, uint application) =>
        queue.Uses.Has(QueueTraits.Log) ? RivalUse.Log
        : HasReader(state, queue) ? RivalUse.Reader
        : Retains(queue.Options) ? RivalUse.Retention
        : queue.Dead > 0 || queue.Letters.Count > 0 ? RivalUse.DeadLetters
        : IsDeadLetterQueue(state, queue) ? RivalUse.DeadLetterQueue
        : HasStrangers(queue, application) ? RivalUse.Consumer
        : queue.IsPaused || queue.Options.HasLeaseLimits ? RivalUse.Control
        : RivalUse.None;

    /// <summary>Whether subscribers would defeat new options: those of the queue itself, or those of its dead-letter queue.</summary>
    /// <param name="state">The state.</param>
    /// <param name="queue">The queue; null for a new one.</param>
    /// <param name="options">The new options.</param>
    public static bool AreDefeated(QueueState state, LiveQueue? queue, in QueueOptions options) =>
        (queue is { IsSource: true } && (Retains(options) || options.HasLeaseLimits))
        || (
            options.DeadLetters.Length > 0
            && options.DeadLetters != queue?.Options.DeadLetters
            && state.Queues.Find(Encoding.UTF8.GetBytes(options.DeadLetters)) is { IsSource: true }
        );

    /// <summary>Executes the command <see cref="CommandKind.Declare"/>.</summary>
    public static QueueStatus Declare(QueueState state, Wire.Command.Reader command, out RivalUse rival)
    {
        rival = RivalUse.None;
        if (Read(command) is not var (id, use, application))
        {
            return QueueStatus.Malformed;
        }

        if (state.Queues.Find(id) is not { } queue)
        {
            return state.Queues.WhyAbsent(id);
        }

        var uses = queue.Uses;
        switch (queue.IsOfClients ? use : DeclaredUse.None)
        {
            case DeclaredUse.Consumer:
                var tag = ApplicationTag.Of(application);
                var status = Consume(state, queue, tag);
                if (status == QueueStatus.Ok)
                {
                    Set(state, queue, queue.Uses.WithConsumer(new(tag, application)));
                }

                return status;
            case DeclaredUse.Subscriber:
                return Claim(state, queue, application, out rival);
            case DeclaredUse.Log when queue.HasSubscribers:
                return QueueStatus.QueueHasSubscribers;
            case DeclaredUse.Log when Array.Exists(uses.Consumers, static one => one.Tag != ApplicationTag.Earlier):
                rival = RivalUse.Consumer;
                return QueueStatus.QueueInUse;
            case DeclaredUse.Log:
                return Set(state, queue, uses with { Traits = QueueTraits.Log, Consumers = [] });
            case DeclaredUse.Owner:
                return Set(state, queue, uses with { Traits = uses.Traits & ~QueueTraits.Provisional });
            case DeclaredUse.NoConsumers:
                return Set(state, queue, uses with { Consumers = [] });
            default:
                return QueueStatus.Malformed;
        }
    }

    /// <summary>
    /// Gives a queue to a subscriber. Its name may be that of a queue with another purpose: a subscriber "failed" of "orders" would
    /// consume the dead letters in "orders.failed".
    /// </summary>
    private static QueueStatus Claim(QueueState state, LiveQueue queue, byte[] application, out RivalUse rival)
    {
        var (uses, tag) = (queue.Uses, ApplicationTag.Of(application));
        var hasHandler = application.Length > 0;
        rival =
            uses.Has(QueueTraits.Subscriber) ? (hasHandler && uses.HasOther(tag) ? RivalUse.Consumer : RivalUse.None)
            : uses.Has(QueueTraits.Log) ? RivalUse.Log
            : queue.Letters.Count > 0 || IsDeadLetterQueue(state, queue) ? RivalUse.DeadLetterQueue
            : !hasHandler ? RivalUse.None
            : HasReader(state, queue) ? RivalUse.Reader
            : HasStrangers(queue, tag) ? RivalUse.Consumer
            : queue.Live > 0 && !uses.HasConsumer(tag) ? RivalUse.Messages
            : RivalUse.None;
        if (rival != RivalUse.None)
        {
            return QueueStatus.QueueInUse;
        }

        uses = uses with { Traits = uses.Traits | QueueTraits.Subscriber };
        return Set(state, queue, hasHandler ? uses.WithConsumer(new(tag, application)) : uses);
    }

    private static bool HasStrangers(LiveQueue queue, uint application) =>
        Array.Exists(queue.Uses.Consumers, one => one.Tag != application || one.Tag == ApplicationTag.Anonymous);

    private static bool IsDeadLetterQueue(QueueState state, LiveQueue queue) =>
        state.Queues.All.Any(other => other.DeadLetters.AsSpan().SequenceEqual(queue.Name));

    private static (QueueId Queue, DeclaredUse Use, byte[] Application)? Read(Wire.Command.Reader command)
    {
        try
        {
            var wire = command.Declare;
            var name = wire.Application.Utf8;
            var isValid = name.Length <= QueueLimits.QueueNameBytesMax && System.Text.Unicode.Utf8.IsValid(name);
            return isValid ? (new(wire.Queue), (DeclaredUse)wire.Use, name.ToArray()) : null;
        }
        catch (DecodeException)
        {
            return null;
        }
    }

    private static QueueStatus Set(QueueState state, LiveQueue queue, QueueUses uses)
    {
        queue.Uses = uses;
        state.Dirty.Add(queue);
        return QueueStatus.Ok;
    }

    private static bool Retains(in QueueOptions options) => options.RetentionMilliseconds > 0 || options.DropsOldest;

    private static bool HasReader(QueueState state, LiveQueue queue)
    {
        var prefix = Encoding.UTF8.GetBytes(ReaderKeys.Prefix(Encoding.UTF8.GetString(queue.Name)));
        var entry = state.Keys.From(prefix);

        // The other keys with this prefix belong to deleted queues, or to queues whose names go on after a slash.
        for (var left = Limits.StepItemsMax; left > 0 && entry.Exists && entry.Key.StartsWith(prefix); left--)
        {
            if (ReaderKeys.Decode(new((uint)queue.Number), entry.Small) is not null)
            {
                return true;
            }

            entry = state.Keys.Next();
        }

        return entry.Exists && entry.Key.StartsWith(prefix);
    }
}
