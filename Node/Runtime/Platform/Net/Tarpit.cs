using System.Net;
using System.Threading.RateLimiting;
using Wetware.Core;

namespace Wetware.Host.Platform.Net;

/// <summary>
/// Slows down offenders: addresses whose connections often fail. A handshake costs this node about a millisecond, and a refused peer can
/// start the next one at once. So the new connections of such an address wait in a line. Other addresses never wait. Safe for concurrent
/// use.
/// </summary>
internal sealed class Tarpit(TimeProvider clock)
{
    /// <summary>
    /// The token bucket for the failures of one address: its burst, and its rate per second. Failures within it have no penalty.
    /// </summary>
    public const int FailuresAtOnce = 64;
    public const int FailuresPerSecond = 10;

    /// <summary>The maximum number of tracked addresses. At the limit, new addresses are not tracked until others have recovered.</summary>
    public const int AddressesMax = 1_024;

    /// <summary>
    /// The time between two handshakes of an offender. Even the last connection of a full queue starts well within the handshake timeout.
    /// </summary>
    public static readonly TimeSpan Spacing = TimeSpan.FromMilliseconds(10);

    /// <summary>How long an address stays an offender after its last failure beyond the rate.</summary>
    public static readonly TimeSpan Penalty = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<IPAddress, Record> _records = [];
    private readonly long _start = clock.GetTimestamp();
    private TimeSpan _sweptAt;

    /// <summary>Records that a connection has ended by the fault of its peer.</summary>
    /// <returns>Whether its address has just become an offender.</returns>
    public bool Failed(IPAddress address)
    {
        lock (_gate)
        {
            var now = clock.GetElapsedTime(_start);
            if (RecordOf(address, now) is not { } record || record.Failures.TryTake(1, now))
            {
                return false;
            }

            var isNew = record.Until <= now;
            record.Until = now + Penalty;
            return isNew;
        }
    }

    /// <summary>Waits until a new connection of an address may start its handshake.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled. The connection has left the line.</exception>
    public async Task WaitAsync(IPAddress address, CancellationToken cancellationToken)
    {
        RateLimiter line;
        lock (_gate)
        {
            if (!_records.TryGetValue(address, out var record) || record.Until <= clock.GetElapsedTime(_start))
            {
                return;
            }

            line = record.Line;
        }

        using var permit = await line.AcquireAsync(1, cancellationToken).ConfigureAwait(false);
        await Task.Delay(Spacing, clock, cancellationToken).ConfigureAwait(false);
    }

    private Record? RecordOf(IPAddress address, TimeSpan now)
    {
        if (_records.TryGetValue(address, out var record))
        {
            return record;
        }

        if (_records.Count == AddressesMax && now - _sweptAt >= Penalty)
        {
            _sweptAt = now;
            foreach (var (recovered, _) in _records.Where(one => one.Value.Failures.IsFull(now)))
            {
                _records.Remove(recovered);
            }
        }

        Invariant.Check(_records.Count <= AddressesMax);
        return _records.Count < AddressesMax ? _records[address] = new Record(now) : null;
    }

    private sealed class Record(TimeSpan now)
    {
        public TokenBucket Failures = new(FailuresPerSecond, FailuresAtOnce, now);

        public RateLimiter Line => field ??= Permits.Of(1);

        public TimeSpan Until { get; set; }
    }
}
