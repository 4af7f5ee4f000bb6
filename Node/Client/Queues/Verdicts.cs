using Wetware.Core;
using Wetware.Protocol;

namespace Wetware.Client;

/// <summary>The rules for ending an attempt, or the wait for the next one, in another way than by the queue's limit on attempts.</summary>
internal static class Verdicts
{
    /// <summary>The shortest postponement. A provider that answers "Retry-After: 0" must not make its caller spin.</summary>
    public static readonly TimeSpan PostponementMin = TimeSpan.FromSeconds(1);

    /// <exception cref="WetwareException">The queue's placement group is below the level of verdicts.</exception>
    public static async ValueTask RequireAsync(QueueBinding binding, string what, CancellationToken stop)
    {
        // The level of the last reply can be out of date, so the group is asked before the call is refused.
        if (binding.Sender.Level >= FeatureLevel.Verdicts)
        {
            return;
        }

        var queue = await binding.Commands.DescribeAsync(binding.Queue.Name, stop).ConfigureAwait(false);
        if (queue.Level < FeatureLevel.Verdicts)
        {
            throw Unsupported(what);
        }
    }

    public static WetwareException Unsupported(string what) =>
        new(FailureReason.Unsupported, $"{what} needs cluster level {FeatureLevel.Verdicts}; see 'ww upgrade finalize'");
}
