using Microsoft.Extensions.Logging;

namespace Wetware.Wolverine;

/// <summary>The log messages of the transport.</summary>
internal static partial class TransportLog
{
    [LoggerMessage(LogLevel.Warning, "the host starts before the listener of queue '{Queue}', which keeps trying to reach a quorum")]
    public static partial void StartsLate(this ILogger logger, string queue);

    [LoggerMessage(LogLevel.Error, "the listener of queue '{Queue}' has failed, and starts again")]
    public static partial void ListenerFailed(this ILogger logger, string queue, Exception failure);

    [LoggerMessage(LogLevel.Error, "the listener of queue '{Queue}' has ended")]
    public static partial void ListenerEnded(this ILogger logger, string queue, Exception failure);

    [LoggerMessage(LogLevel.Warning, "the listener of queue '{Queue}' goes on after an error")]
    public static partial void ListenerGoesOn(this ILogger logger, string queue, Exception failure);

    [LoggerMessage(LogLevel.Error, "a message of queue '{Queue}' has malformed headers, and has moved to queue '{DeadLetters}'")]
    public static partial void Malformed(this ILogger logger, string queue, string deadLetters, Exception failure);

    [LoggerMessage(LogLevel.Warning, "queue '{Queue}' was deleted, so its subscription to topic '{Topic}' has ended")]
    public static partial void Unsubscribed(this ILogger logger, string queue, string topic);

    [LoggerMessage(LogLevel.Warning, "no queue has subscribed to topic '{Topic}', so its messages are dropped")]
    public static partial void NoSubscribers(this ILogger logger, string topic);

    [LoggerMessage(LogLevel.Information, "a reply is dropped, because the process of queue '{Queue}' has ended")]
    public static partial void RequesterGone(this ILogger logger, string queue);

    [LoggerMessage(LogLevel.Warning, "could not renew or delete a reply queue")]
    public static partial void ReplyUpkeepFailed(this ILogger logger, Exception failure);
}
