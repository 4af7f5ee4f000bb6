using System.Runtime.InteropServices;
using Wetware.Core;

namespace Wetware.Linearizability.Scheduling;

/// <summary>
/// Draws random schedules for one test program. Most schedules stop a thread at one to three random steps, and hold it back while others
/// can run, because most races need no more (Burckhardt and others, PCT, ASPLOS 2010). The rest are random walks. So that loops and
/// libraries do not get most of the switches, a schedule may consider only the first visits of a site (a place in the code), only the
/// user's own code, or only synchronization.
/// </summary>
internal sealed class RandomStrategy(ulong seed) : IStrategy
{
    private const int OnlyOwn = 1;
    private const int OnlyFresh = 2;
    private const int OnlySynchronization = 4;
    private const int NoPackages = 8;
    private const int LongRunSteps = 2_000;
    private const int FreshVisitsMax = 2;

    /// <summary>
    /// How often virtual time jumps ahead to the next timer in a schedule that simulates a long stall. That is enough to reach a timer of
    /// one minute while another timer ticks each second.
    /// </summary>
    private const int StallJumps = 128;

    private readonly Dictionary<long, int> _visits = [];
    private readonly List<ControlledThread> _held = [];
    private readonly List<int> _stops = [];

    /// <summary>For each combination of the filter flags, such as <c>OnlyFresh</c>, the number of this run's steps that have exactly those.</summary>
    private readonly int[] _steps = new int[16];

    /// <summary>The number of this run's steps that have passed its filter.</summary>
    private int _passed;
    private Prng _random = new(seed);

    /// <summary>How often each synchronizing code location was visited, in this run and in the previous run.</summary>
    private Dictionary<int, int> _sites = [];
    private Dictionary<int, int> _previousSites = [];

    /// <summary>
    /// Whether every synchronizing code location is equally likely to get a preemption, however rarely the run visits it.
    /// </summary>
    private bool _weighsSites;
    private int _filter;
    private ulong _walkOdds;

    /// <summary>The number of time jumps that this schedule may still make; null until it first encounters a distant timer.</summary>
    private int? _jumps;

    /// <summary>The chance of idle time before each call of this schedule; null until that is first possible.</summary>
    private double? _idleChance;

    /// <summary>Whether this schedule also holds threads in the middle of unlocked updates; null until it first meets one.</summary>
    private bool? _splitsUpdates;

    /// <summary>The thread whose latest step was a plain read in the user's code, if no other step has followed.</summary>
    private ControlledThread? _reader;

    /// <summary>Draws the next schedule. The previous one gives the number of steps to expect.</summary>
    public RandomStrategy Next()
    {
        _filter = (_random.Chance(0.5) ? OnlyOwn : 0) | (_random.Chance(0.75) ? OnlyFresh : 0);

        // In a long run, a stop at a plain access rarely matters, so more schedules stop only at synchronization.
        _filter |=
            Passing(_filter | OnlySynchronization) > 0 && _random.Chance(Passing(0) > LongRunSteps ? 0.75 : 0.25) ? OnlySynchronization : 0;

        // A mock or a database takes hundreds of steps for each step of the class that uses it.
        if (Passing(NoPackages) < Passing(0) && Passing(OnlyOwn | NoPackages) > 0 && _random.Chance(0.4))
        {
            _filter = OnlyOwn | NoPackages | (_filter & OnlyFresh);
        }

        var steps = Math.Min(Passing(_filter), 8 * Passing(_filter | OnlyFresh));
        _walkOdds = steps == 0 || _random.Chance(0.25) ? (2UL << _random.Between(0, 3)) * (ulong)(1 + (steps / 200)) : 0;
        _stops.Clear();
        for (var left = _walkOdds > 0 ? 0 : _random.Between(1, 3); left > 0; left--)
        {
            _stops.Add(_random.Between(1, steps));
        }

        _weighsSites = Passing(0) > LongRunSteps && (_filter & OnlySynchronization) != 0 && _random.Chance(0.7);
        (_sites, _previousSites) = (_previousSites, _sites);
        _sites.Clear();
        _visits.Clear();
        _held.Clear();
        _jumps = null;
        _idleChance = null;
        _splitsUpdates = null;
        _reader = null;
        _passed = 0;
        Array.Clear(_steps);
        return this;
    }

    public bool Preempts(ControlledThread thread)
    {
        var visits = ++CollectionsMarshal.GetValueRefOrAddDefault(_visits, ((long)thread.Activity << 40) + thread.Site.Value, out _);
        var passes = (thread.Site.IsInLibrary ? 0 : OnlyOwn) | (visits <= FreshVisitsMax ? OnlyFresh : 0);
        passes |= (thread.Site.Traits & SiteTraits.Plain) == 0 ? OnlySynchronization : 0;
        passes |= (thread.Site.Traits & SiteTraits.InPackage) == 0 ? NoPackages : 0;
        _steps[passes]++;
        if ((passes & OnlySynchronization) != 0)
        {
            CollectionsMarshal.GetValueRefOrAddDefault(_sites, thread.Site.Value, out _)++;
        }

        if (SplitsUpdate(thread, passes))
        {
            _held.Add(thread);
            return true;
        }

        if ((_filter & ~passes) != 0)
        {
            return false;
        }

        _passed++;
        if (_walkOdds > 0)
        {
            return _random.Below(_walkOdds + (ulong)visits - 1) == 0;
        }

        var stops = _weighsSites
            ? _random.Chance(2.0 * _stops.Count / _previousSites.Count / _previousSites.GetValueOrDefault(thread.Site.Value, 1))
            : _stops.Contains(_passed);
        if (!stops)
        {
            return false;
        }

        // Release each thread that is already held with a chance of one half, so that two threads can alternate before a third has run.
        _held.RemoveAll(_ => _random.Chance(0.5));
        _held.Add(thread);
        return true;
    }

    /// <summary>A third of the schedules have idle times. They last from 0.2 s to 39 days, and each magnitude is equally likely.</summary>
    public TimeSpan IdleTime(ControlledThread thread)
    {
        _idleChance ??= _random.Chance(1.0 / 3) ? 1.0 / _random.Between(2, 8) : 0;
        return _random.Chance(_idleChance.Value) ? TimeSpan.FromMilliseconds(200L << _random.Between(0, 24)) : TimeSpan.Zero;
    }

    public bool Jumps(ControlledThread previous, List<ControlledThread> candidates)
    {
        _jumps ??=
            _random.Chance(0.5) ? 0
            : _random.Chance(1.0 / 32) ? StallJumps
            : _random.Between(1, 3);
        var isStalled = _jumps is > 3 and < StallJumps;

        // Jump more often while a thread is held in the middle of a call, where a timer is most likely to expose a bug.
        var jumps =
            _jumps > 0
            && _random.Chance(
                isStalled ? 1
                : candidates.TrueForAll(_held.Contains) ? 0.75
                : _held.Count > 0 ? 0.4
                : 0.15
            );
        _jumps -= jumps ? 1 : 0;
        return jumps;
    }

    public int Choose(ControlledThread previous, List<ControlledThread> candidates)
    {
        var first = (int)_random.Below((ulong)candidates.Count);
        for (var i = 0; i < candidates.Count; i++)
        {
            if (!_held.Contains(candidates[(first + i) % candidates.Count]))
            {
                return (first + i) % candidates.Count;
            }
        }

        _held.Remove(candidates[first]);
        return first;
    }

    /// <summary>
    /// Whether the thread stops between a plain read and a plain write without a lock, as in <c>count++</c>. A race that lets two threads into
    /// a critical section shows only by such a further stop, so it comes on top of those that the schedule has drawn.
    /// </summary>
    private bool SplitsUpdate(ControlledThread thread, int passes)
    {
        var isPlain = passes == (OnlyOwn | OnlyFresh | NoPackages) && thread.Locks.Count == 0;
        var isUpdate = isPlain && thread.Site.IsWrite && _reader == thread;
        _reader = isPlain && !thread.Site.IsWrite ? thread : null;
        return isUpdate && (_splitsUpdates ??= _random.Chance(1.0 / 3)) && _random.Chance(0.5);
    }

    /// <summary>The number of the last run's steps that pass a filter.</summary>
    private int Passing(int filter) => _steps.Where((_, flags) => (filter & ~flags) == 0).Sum();
}
