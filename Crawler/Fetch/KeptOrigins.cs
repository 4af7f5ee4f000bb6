using Wetware.Core;

namespace Wetware.Crawler.Fetch;

/// <summary>
/// Chooses the servers whose connections stay open. .NET's HTTP client has no limit on the total number of connections, so a crawl of many
/// sites would use up its node's file descriptors. A chosen server stays chosen until its connections have been idle for long enough to be
/// closed. Safe for concurrent use.
/// </summary>
internal sealed class KeptOrigins
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, TimeSpan> _lastUses = [with(StringComparer.Ordinal)];

    public bool TryKeep(string origin, TimeSpan now)
    {
        lock (_gate)
        {
            if (_lastUses.Count == Limits.KeptOriginsMax && !_lastUses.ContainsKey(origin))
            {
                var (oldest, used) = _lastUses.MinBy(static one => one.Value);
                if ((now - used).TotalMilliseconds < Limits.IdleMillisecondsMax)
                {
                    return false;
                }

                Invariant.Check(_lastUses.Remove(oldest));
            }

            _lastUses[origin] = now;
            return true;
        }
    }
}
