using System.Diagnostics;
using Wetware.Core;

namespace Wetware.Client;

/// <summary>The trace of a request that carries the commands of several callers.</summary>
internal static class BatchTrace
{
    /// <summary>
    /// For a batch of one command, continues that command's trace. For several commands, starts a new span with links to their recorded
    /// traces.
    /// </summary>
    /// <returns>The new span, if there is one.</returns>
    public static Activity? Enter<T>(List<T> batch, Func<T, Activity?> traceOf)
    {
        // A batched command does not belong to the trace of the caller whose thread sends it.
        var own = batch.Count == 1 && traceOf(batch[0]) is { IsStopped: false } only ? only : null;
        if (Activity.Current != own)
        {
            Activity.Current = own;
        }

        if (batch.Count == 1 || !WetwareTelemetry.Activities.HasListeners())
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
