namespace Wetware.Protocol.Queues;

/// <summary>
/// Encodes a queue's retention settings: its limits on size and age, its dedupe window, dead-letter queue, lanes and packing. Its
/// limits on leases travel with them.
/// </summary>
internal static class RetentionCodec
{
    /// <summary>Whether any retention setting differs from its default, so that the settings must be encoded.</summary>
    public static bool IsNeeded(in QueueOptions options) =>
        options.BytesMax > 0
        || options.DropsOldest
        || options.HasLeaseLimits
        || options.IsPacked
        || options.Lanes is not null
        || options.RetentionMilliseconds > 0
        || options.DedupeMilliseconds > 0
        || options.DeadLetters.Length > 0;

    /// <summary>Writes the options.</summary>
    public static void Write(Generated.Retention.Builder wire, in QueueOptions options)
    {
        wire.BytesMax = options.BytesMax;
        wire.DropsOldest = options.DropsOldest;
        (wire.IsPacked, wire.IsCompressed) = (options.IsPacked, options.IsCompressed);
        wire.Milliseconds = options.RetentionMilliseconds;
        wire.DedupeMilliseconds = options.DedupeMilliseconds;
        wire.SetDeadLetters(options.DeadLetters);
        if (options.HasLeaseLimits)
        {
            (wire.ConcurrencyMax, wire.RateMax, wire.RatePeriod) = (
                options.ConcurrencyMax,
                options.RateMax,
                options.RatePeriodMilliseconds
            );
        }

        if (options.Lanes is { } lanes)
        {
            var written = wire.InitLanes();
            (written.Delay, written.AcceptedMax) = lanes;
        }
    }

    /// <summary>Writes the options of a command, so that a cluster level without limits on leases refuses them.</summary>
    /// <remarks>
    /// Earlier releases skip fields that they do not know, so they would create a queue without its limits, and report success. But all of
    /// them refuse a queue that is compressed and not packed. So limits travel with that mark, which <see cref="AtLevel"/> removes.
    /// </remarks>
    public static void WriteGuarded(Generated.Retention.Builder wire, in QueueOptions options) =>
        Write(wire, options with { IsCompressed = options.IsCompressed || options.HasLeaseLimits });

    /// <summary>Returns what the options of a command mean at a cluster level. See <see cref="WriteGuarded"/>.</summary>
    public static QueueOptions AtLevel(in QueueOptions options, int level)
    {
        if (level < FeatureLevel.LeaseLimits)
        {
            return options.WithLeaseLimitsOf(default);
        }

        return options.HasLeaseLimits ? options with { IsCompressed = false } : options;
    }

    /// <summary>Returns a copy of a queue's options with the decoded retention settings.</summary>
    /// <param name="wire">The encoded retention settings; defaults if the message has none.</param>
    /// <param name="options">The queue's remaining settings.</param>
    public static QueueOptions Read(Generated.Retention.Reader wire, in QueueOptions options) =>
        options with
        {
            BytesMax = wire.BytesMax,
            DropsOldest = wire.DropsOldest,
            IsPacked = wire.IsPacked,
            IsCompressed = wire.IsCompressed,
            RetentionMilliseconds = wire.Milliseconds,
            DedupeMilliseconds = wire.DedupeMilliseconds,
            DeadLetters = wire.DeadLetters.ToString(),
            ConcurrencyMax = wire.ConcurrencyMax,
            RateMax = wire.RateMax,
            RatePeriodMilliseconds = wire.RatePeriod,
            Lanes = wire.HasLanes ? new LaneOptions(wire.Lanes.Delay, wire.Lanes.AcceptedMax) : null,
        };
}
