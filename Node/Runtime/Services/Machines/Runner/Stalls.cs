using Microsoft.Extensions.Logging;

namespace Wetware.Host.Services.Machines.Runner;

/// <summary>
/// Measures the time for which snapshots and checks keep a machine from its commands, reports it, and rations the digests. Only the
/// machine's thread may call it, except for <see cref="AllowsDigest"/>.
/// </summary>
internal sealed class Stalls(string machine, TimeProvider clock, ILogger logger)
{
    private readonly long _created = clock.GetTimestamp();
    private readonly Dictionary<string, TimeSpan> _warnedAt = [with(StringComparer.Ordinal)];

    // When the digests so far will have been paid for, in ticks of Now.
    private long _paidAt = long.MinValue;

    /// <summary>Whether digests have used no more than their share of the time.</summary>
    public bool AllowsDigest => Now.Ticks >= Volatile.Read(ref _paidAt);

    public TimeSpan Now => clock.GetElapsedTime(_created);

    /// <remarks>
    /// A digest of 4 ms is paid for after two seconds, so each checkpoint has one. After one of 300 ms, the credit of 100 ms is used up, and
    /// the next comes 100 s later. Debts do not add up, or a replay of fifty checkpoints would prevent digests for hours.
    /// </remarks>
    public void EndDigest(TimeSpan started, bool isServing)
    {
        // The first digest also compiles its code, which is slow on a busy machine however small the state is.
        var isTypical = isServing && _paidAt != long.MinValue;
        var now = Now;
        var price = (now - started).Ticks * Limits.DigestShare;
        var paidAt = Math.Max(_paidAt, now.Ticks - (Limits.DigestCredit.Ticks * Limits.DigestShare)) + price;
        Volatile.Write(ref _paidAt, Math.Min(paidAt, now.Ticks + Math.Min(price, Limits.DigestIntervalMax.Ticks)));
        Report("digest", now - started, isTypical ? "let Digest return a hash that each command updates, or null" : null);
    }

    public void EndSnapshot(TimeSpan started, bool isServing, bool isJson, bool isCopy)
    {
        var remedy = (isJson, isCopy) switch
        {
            (_, true) => "make its copy cheaper with immutable objects, and its Digest with a hash that each command updates",
            (true, _) => "override CopyState so that it returns an exact copy, which is saved in the background",
            _ => "implement Capture, so that a copy is saved in the background",
        };
        Report("snapshot", Now - started, isServing ? remedy : null);
    }

    /// <summary>These checks are few and small, and no setting avoids them, so they cause no warning.</summary>
    public void EndCheck(TimeSpan started) => Report("check", Now - started, remedy: null);

    private void Report(string cause, TimeSpan duration, string? remedy)
    {
        Metrics.StallDuration.Record(duration.TotalSeconds, new(Metrics.NameTag, machine), new(Metrics.CauseTag, cause));
        if (remedy is null || duration < Limits.ReportedStallMin)
        {
            return;
        }

        if (!_warnedAt.TryGetValue(cause, out var last) || Now - last >= Limits.StallWarningInterval)
        {
            _warnedAt[cause] = Now;
            Log.Stalled(logger, machine, (long)duration.TotalMilliseconds, cause, remedy);
        }
    }
}
