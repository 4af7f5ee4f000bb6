using Wetware.Client;
using Wolverine;
using Wolverine.Configuration;

namespace Wetware.Wolverine;

/// <summary>
/// Configures Wolverine to use the host's <see cref="WetwareSession"/>, which comes from an embedded node or from a client.
/// </summary>
public static class WetwareWolverineExtensions
{
    /// <summary>
    /// Adds the transport, with the addresses <c>wetware://queue/NAME</c> and <c>wetware://topic/NAME</c>. The call is optional if you use
    /// another method of this class, because each adds the transport.
    /// </summary>
    public static WolverineOptions UseWetware(this WolverineOptions options)
    {
        TransportOf(options);
        return options;
    }

    /// <summary>
    /// Handles the messages of a queue, by default inline and one at a time. A missing queue is created, and an existing one is used with
    /// its options and partitions.
    /// </summary>
    public static WetwareListenerConfiguration ListenToWetwareQueue(this WolverineOptions options, string queueName) =>
        new(TransportOf(options).Queue(queueName));

    /// <summary>
    /// Sends to a queue, which is created if it is missing. By default, a send returns when a majority of the replicas has the message on
    /// disk.
    /// </summary>
    public static ISubscriberConfiguration ToWetwareQueue(this IPublishToExpression publishing, string queueName) =>
        publishing.To(TransportOf(publishing).Queue(queueName).Uri);

    /// <summary>Sends to all queues that have <see cref="WetwareListenerConfiguration.SubscribeTo">subscribed</see>, atomically.</summary>
    public static ISubscriberConfiguration ToWetwareTopic(this IPublishToExpression publishing, string topicName) =>
        publishing.To(TransportOf(publishing).Topic(topicName).Uri);

    private static WetwareTransport TransportOf(IPublishToExpression publishing)
    {
        ArgumentNullException.ThrowIfNull(publishing);
        return TransportOf(((PublishingExpression)publishing).Parent);
    }

    private static WetwareTransport TransportOf(WolverineOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        return options.Transports.GetOrCreate<WetwareTransport>();
    }
}
