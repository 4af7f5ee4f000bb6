using System.Diagnostics;
using Wetware.Core;

namespace Wetware.Client;

/// <summary>The trace of a request that carries the commands of several callers.</summary>
internal static class BatchTrace
{
    /// <summary>
    /// For a batch of one caller's command, continues that command's trace. For several, starts a new span with links to their recorded
    /// traces.
    /// </summary>
    /// <param name="batch">The commands.</param>
    /// <param name="traceOf">Returns the trace of a command.</param>
    /// <param name="rides">Whether a command only rides along with that of a caller; null if none does.</param>
    /// <returns>The new span, if there is one.</returns>
    public static Activity? Enter<T>(List<T> batch, Func<T, Activity?> traceOf, Func<T, bool>? rides = null)
    {
        var riders = 0;
        while (riders < batch.Count - 1 && rides?.Invoke(batch[riders]) == true)
        {
            riders++;
        }

        // A batched command does not belong to the trace of the caller whose thread sends it.
        var isSingle = riders == batch.Count - 1;
        var own = isSingle && traceOf(batch[^1]) is { IsStopped: false } only ? only : null;
        if (Activity.Current != own)
        {
            Activity.Current = own;
        }

        if (isSingle || !WetwareTelemetry.Activities.HasListeners())
        {
            return null;
        }

        List<ActivityLink>? links = null;
        foreach (var command in batch)
        {
            if (traceOf(command) is { Recorded: true } trace)
            {
                (links ??= []).Add(new(trace.Context));
            }
        }

        return links is null
            ? null
            : WetwareTelemetry
                .Activities.StartActivity(ActivityKind.Client, links: links, name: "batch")
                ?.SetTag("wetware.batch.size", batch.Count);
    }
}
