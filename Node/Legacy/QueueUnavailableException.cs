using Wetware.Core;

namespace Wetware.Crawler.Fetch;

/// <summary>No quorum answered a command in time, so its outcome is unknown.</summary>
/// <param name="message">The reason.</param>
/// <param name="cause">The last failure.</param>
public sealed class QueueUnavailableException(string message, Exception? cause = null)
    : WetwareException((cause as WetwareException)?.Reason ?? FailureReason.Unavailable, message, cause);
