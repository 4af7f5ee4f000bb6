using Wetware.Core;
using Wetware.Core.Threading;

namespace Wetware.Client;

/// <summary>The failures that a consumer or a background job waits out, however long they last.</summary>
internal static class Outages
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan s_pauseMax = TimeSpan.FromSeconds(5);

    public static bool IsOutage(WetwareException failure) =>
        failure.IsTransient || failure.Reason is FailureReason.OutcomeUnknown or FailureReason.Storage;

    /// <summary>The pauses between the attempts during an outage.</summary>
    public static Retry NewRetry() => new(s_pause) { DelayMax = s_pauseMax };
}
