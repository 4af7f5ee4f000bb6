using System.Security.Cryptography;

namespace Wetware.Client;

/// <summary>
/// Chooses partitions round-robin. Only messages for one placement group (shard) can share a command. So while messages come fast, several
/// in a row go to one partition, as with Kafka's sticky partitioner. Each partition gets equally many messages in a round. Safe for
/// concurrent use.
/// </summary>
/// <param name="count">The number of partitions.</param>
/// <param name="isSpread">Whether the partitions are in several groups. Otherwise, each message goes to the next partition.</param>
/// <param name="time">The clock.</param>
internal sealed class StickyPartitioner(int count, Func<bool> isSpread, TimeProvider time)
{
    /// <summary>The maximum number of consecutive messages for one partition, which is enough to fill a few commands.</summary>
    private const int RunMax = 1_024;

    /// <summary>
    /// The maximum duration of a round through all partitions at a steady publishing rate, so that no partition's consumer waits long for
    /// messages.
    /// </summary>
    private static readonly TimeSpan s_round = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();

    // Start at a random partition, so that publishers of a single message do not all choose the first partition.
    private int _first = RandomNumberGenerator.GetInt32(count);
    private long _roundAt = time.GetTimestamp();
    private long _total;
    private int _run = 1;
    private int _taken;

    /// <summary>The partition for the next message.</summary>
    public int Next()
    {
        lock (_gate)
        {
            var took = time.GetElapsedTime(_roundAt);
            if (_taken == _run * count || (_run > 1 && took > 2 * s_round))
            {
                _first = (_first + ((_taken + _run - 1) / _run)) % count;
                // Keep a round to at most a quarter of all earlier messages, so that the partitions are about equal whenever
                // publishing stops.
                _total += _taken;
                var most = Math.Min(_total / 4, _taken * (s_round / (took + TimeSpan.FromTicks(1)))) / count;
                (_run, _taken, _roundAt) = (isSpread() ? (int)Math.Clamp(most, 1, RunMax) : 1, 0, time.GetTimestamp());
            }

            return (_first + (_taken++ / _run)) % count;
        }
    }
}
