using Wetware.Core;

namespace Wetware.Linearizability.Scheduling;

/// <summary>What rewritten code sees instead of the computer's clock, entropy and hash seed.</summary>
/// <param name="start">The date at which its clock starts.</param>
/// <param name="seed">Decides its random numbers.</param>
/// <param name="hashSeed">
/// Decides the hashes of strings. A hash table that was filled under one seed must not be used under another.
/// </param>
internal sealed class VirtualHost(DateTime start, ulong seed, int hashSeed = 0)
{
    private const int StoppedReadsMax = 2_000;

    private Prng _random = new(seed);
    private long _reads;
    private Random? _shared;

    [field: ThreadStatic]
    public static VirtualHost? Current { get; set; }

    public int HashSeed => hashSeed;

    /// <summary>The time since its start.</summary>
    public TimeSpan Elapsed { get; set; }

    /// <summary>Further time that has passed for the clock, but not for timers, as on a computer that was suspended.</summary>
    public TimeSpan Paused { get; set; }

    /// <summary>
    /// Makes its GUIDs differ from those of earlier runs with the same seed, whose static state remains. An in-memory database that is
    /// named by a GUID would otherwise still have their rows.
    /// </summary>
    public int GuidSalt { get; set; }

    /// <summary>Further ticks that each read of the clock takes, so that measured durations differ from those of another run.</summary>
    public int TicksPerRead { get; init; }

    /// <summary>Whether the first reads of the date all give the same. Later ones do not, so that a loop that waits for a time ends.</summary>
    public bool HasStoppedClock { get; init; }

    public bool HasClockBeenRead => _reads > 0;

    public Random Shared => _shared ??= new(NextSeed());

    /// <summary>Whether the object stands for <see cref="Random.Shared"/>, which is thread-safe.</summary>
    public bool IsShared(object one) => one == _shared;

    public int NextSeed() => (int)(_random.Next() >> 33);

    /// <summary>Reads the clock and advances it by a growing amount, so that a loop that waits for a time ends.</summary>
    public DateTime ReadClock()
    {
        Elapsed += TimeSpan.FromTicks(1 + TicksPerRead + (_reads++ / 8));
        return HasStoppedClock && _reads < StoppedReadsMax ? start : start + Elapsed + Paused;
    }
}
