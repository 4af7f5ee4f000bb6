using System.Diagnostics.Metrics;
using Wetware.Core;

namespace Wetware.Host.Services.PubSub;

/// <summary>The metrics of pub-sub topics.</summary>
internal static class Metrics
{
    public static Counter<long> MessagesPublished { get; } =
        WetwareTelemetry.Meter.CreateCounter<long>("wetware.pubsub.published", "{message}", "Messages published through this node.");

    public static Counter<long> MessagesLost { get; } =
        WetwareTelemetry.Meter.CreateCounter<long>(
            "wetware.pubsub.lost",
            "{message}",
            "Messages that a subscriber of this node missed because it was slow."
        );
}
