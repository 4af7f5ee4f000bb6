using System.Reflection;
using System.Runtime.InteropServices;
using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability.Races;

/// <summary>
/// Finds data races on the objects of code that is not rewritten, such as a <c>List</c>. A call of such code runs as one step, so no thread
/// switch can expose a race inside it. The detector tracks happens-before with vector clocks (Flanagan and Freund, FastTrack, PLDI 2009),
/// so two accesses need not be near each other in a run. But it cannot see each way in which the core library orders threads. So an
/// unordered pair of accesses is only a <see cref="Suspect"/>, and the next run stops the first thread just before its access. A race is
/// reported when two threads are about to make conflicting accesses at once, which correct code never does.
/// </summary>
/// <param name="isRewritten">Whether an assembly is rewritten, so that its own accesses are already instrumented.</param>
/// <param name="isAccepted">Whether a conflict of this access is only listed, and does not fail the test.</param>
/// <param name="isStrictAt">Whether a conflict at this call also fails the test if its target may be thread-safe, as a native library may.</param>
internal sealed class RaceDetector(Predicate<Assembly> isRewritten, Predicate<Access> isAccepted, Predicate<SiteId> isStrictAt)
{
    /// <summary>
    /// The number of entries of a vector clock. Further threads share entries, which can hide a suspected race, but never reports a false
    /// one.
    /// </summary>
    private const int Slots = 64;

    /// <summary>
    /// The number of runs in which the same pair of code locations is reported as a suspect. After that, it is reported only in one of
    /// every <see cref="SuspicionPeriod"/> runs that find it.
    /// </summary>
    private const int SuspicionsMin = 4;
    private const int SuspicionPeriod = 32;

    /// <summary>The number of stops before one call at which its operands are read. After that, only one in <see cref="SuspicionPeriod"/> is.</summary>
    private const int WatchedStopsMin = 200;

    private readonly Operands _operands = new(isRewritten);
    private readonly Dictionary<(SiteId, SiteId), (int Count, int Run)> _suspicions = [];
    private readonly Dictionary<object, History> _histories = [with(ReferenceEqualityComparer.Instance)];
    private readonly Dictionary<object, VectorClock> _released = [with(ReferenceEqualityComparer.Instance)];

    /// <summary>
    /// The names of the files and native libraries that this run has used. The string in this set serves as the target object of their
    /// accesses.
    /// </summary>
    private readonly HashSet<string> _outside = [];
    private readonly HashSet<string> _files = [];

    /// <summary>
    /// The accesses that stopped threads are about to make, followed by those collected for the running thread's next call.
    /// </summary>
    private readonly List<Access> _pending = [];

    /// <summary>For each thread that is stopped before a call, its operands of the base library, and what they reached when it stopped.</summary>
    private readonly List<(Access Access, List<object?> State)> _stopped = [];
    private readonly LibraryGraph _graph = new();

    /// <summary>How often the operands of each call were read for that.</summary>
    private readonly Dictionary<SiteId, int> _stops = [];
    private int _run;
    private int _time;
    private int _threads;

    /// <summary>
    /// The earlier of two conflicting accesses in this run, neither of which is known to happen before the other; null for none.
    /// </summary>
    public Access? Suspect { get; private set; }

    /// <summary>
    /// The objects that several threads have used in any run, but whose uses the detector cannot classify, each with one code location of
    /// such a use.
    /// </summary>
    public HashSet<(string Name, SiteId Site)> Unwatched { get; } = [];

    /// <summary>The types of the operands that have reached objects which were not checked, each with its call.</summary>
    public HashSet<(Type Type, SiteId Site)> Unfollowed { get; } = [];

    /// <summary>
    /// The race detector of a controlled thread; null while it is not watched, and in an aborted run, whose accesses are not checked.
    /// </summary>
    public static RaceDetector? Of(ControlledThread? thread) =>
        thread is { IsWatched: true, Scheduler.IsAborting: false } ? thread.Scheduler.Detector as RaceDetector : null;

    public void Reset()
    {
        _run++;
        _time = 0;
        _threads = 0;
        Suspect = null;
        _histories.Clear();
        _released.Clear();
        _pending.Clear();
        _stopped.Clear();
        _outside.Clear();
        _files.Clear();
    }

    public void Acquire(ControlledThread thread, object gate) => thread.Clock = thread.Clock.Join(_released.GetValueOrDefault(gate));

    public void Release(ControlledThread thread, object gate)
    {
        ref var clock = ref CollectionsMarshal.GetValueRefOrAddDefault(_released, gate, out _);
        clock = clock.Join(thread.Clock);
    }

    /// <summary>Remembers what the thread's next call can reach, to see afterwards whether other threads have changed it.</summary>
    public void OnStop(ControlledThread thread)
    {
        foreach (var access in _pending)
        {
            if (
                access.Thread == thread
                && access is { Use: Use.Read or Use.Write, Extent: null }
                && _graph.IsRoot(access.Target)
                && ++CollectionsMarshal.GetValueRefOrAddDefault(_stops, access.Site, out _) is var stops
                && (stops <= WatchedStopsMin || stops % SuspicionPeriod == 0)
            )
            {
                _stopped.Add((access, _graph.Read(access.Target)));
            }
        }
    }

    /// <summary>Notes an operand of the thread's next call.</summary>
    /// <param name="thread">The running thread.</param>
    /// <param name="operand">The receiver or an argument.</param>
    /// <param name="member">
    /// The name of the member that is called, or a pseudo-member that says how an argument is used. See <see cref="MemberNames"/>.
    /// </param>
    public void Prepare(ControlledThread thread, object operand, string member) => _operands.Collect(thread, operand, member, _pending);

    /// <summary>Notes elements that the thread's next call uses.</summary>
    public void Prepare(ControlledThread thread, Extent extent, Use use) =>
        _pending.Add(new(thread, (object?)extent.Array ?? extent, use) { Extent = extent, Gap = GapKinds.SharedObject });

    /// <summary>Notes a file that the thread's next call uses.</summary>
    public void PrepareFile(ControlledThread thread, string path, Use use)
    {
        var name = $"the file {path}";
        _files.Add(name);
        PrepareOutside(thread, name, use);
    }

    /// <summary>Notes a file or a native library that the thread's next call uses.</summary>
    public void PrepareOutside(ControlledThread thread, string name, Use use)
    {
        _outside.Add(name);
        _outside.TryGetValue(name, out var target);
        _pending.Add(new(thread, target!, use) { Gap = GapKinds.ExternalCall });
    }

    /// <summary>Checks for races just before the thread makes the call whose operands <c>Prepare</c> has noted.</summary>
    /// <param name="thread">The running thread.</param>
    /// <param name="site">The call.</param>
    /// <param name="isPoint">
    /// Whether threads can switch here even if the call neither reads nor writes an object that is checked for races.
    /// </param>
    public void Call(ControlledThread thread, SiteId site, bool isPoint)
    {
        // The running thread's accesses are at the end of the list.
        for (var at = _pending.Count - 1; at >= 0 && _pending[at].Thread == thread; at--)
        {
            var access = _pending[at] = _pending[at] with { Site = site };
            isPoint |= access.Use is Use.Read or Use.Write;
            foreach (var other in _pending)
            {
                if (!other.ConflictsWith(access))
                {
                    continue;
                }

                var isCertain = IsKnownUnsafe(access) && !access.IsUncertain && !other.IsUncertain;
                if ((isCertain || isStrictAt(site) || isStrictAt(other.Site)) && !isAccepted(access) && !isAccepted(other))
                {
                    thread.Scheduler.Fail(new DataRaceException(other, access));
                }
                else if (access.Gap != GapKinds.ExternalCall)
                {
                    Unwatched.Add((access.TargetName, site));
                }
            }
        }

        var step = thread.Steps + 1;
        if (isPoint)
        {
            thread.Scheduler.Point(thread, site);
            CompareStopped(thread);
        }

        for (var at = _pending.Count - 1; at >= 0; at--)
        {
            if (_pending[at].Thread == thread)
            {
                Record(_pending[at] with { Activity = thread.Activity, Step = step, Time = ++_time });
                _pending.RemoveAt(at);
            }
        }
    }

    /// <summary>The call may not use what has changed, so that is only listed.</summary>
    private void CompareStopped(ControlledThread thread)
    {
        for (var at = _stopped.Count - 1; at >= 0; at--)
        {
            var (access, state) = _stopped[at];
            if (access.Thread != thread)
            {
                continue;
            }

            _stopped.RemoveAt(at);
            if (thread.Scheduler is { IsAborting: false, Failure: null } && !LibraryGraph.AreSame(state, _graph.Read(access.Target)))
            {
                Unwatched.Add((access.TargetName, access.Site));
            }
        }
    }

    private bool IsKnownUnsafe(Access access) =>
        access.Gap == GapKinds.None || access.Extent is not null || (access.Target is string name && _files.Contains(name));

    private static bool IsUnordered(Access earlier, Access later) =>
        earlier.Thread is not null && earlier.Thread != later.Thread && later.Thread.Clock[earlier.Thread.Slot] < earlier.Time;

    private void Record(Access access)
    {
        var thread = access.Thread;
        if (access.Use is Use.Synchronize or Use.Acquire)
        {
            Acquire(thread, access.Target);
            if (access.Use == Use.Synchronize)
            {
                Release(thread, access.Target);
            }

            return;
        }

        if (access.Use == Use.Unfollowed)
        {
            Unfollowed.Add((access.Target.GetType(), access.Site));
            return;
        }

        // Keep no history for a span: its address is meaningful only during the call, while it is pinned.
        if (access.Target is Extent)
        {
            return;
        }

        ref var history = ref CollectionsMarshal.GetValueRefOrAddDefault(_histories, access.Target, out _);
        thread.Slot = thread.Slot < 0 ? _threads++ % Slots : thread.Slot;
        if (access.Use == Use.Unwatched)
        {
            if (IsUnordered(history.Read, access))
            {
                Unwatched.Add((access.TargetName, access.Site));
            }

            history.Read = access;
        }
        else if (access.Use == Use.Write)
        {
            Compare(history.Write, access);
            Compare(history.Read, access);
            Compare(history.OtherRead, access);
            history = new() { Write = access };
        }
        else
        {
            Compare(history.Write, access);
            history.OtherRead = history.Read.Thread == thread ? history.OtherRead : history.Read;
            history.Read = access;
        }

        thread.Clock = thread.Clock.With(thread.Slot, access.Time);
    }

    private void Compare(Access earlier, Access later)
    {
        if (Suspect is not null || !IsUnordered(earlier, later) || !earlier.Overlaps(later))
        {
            return;
        }

        ref var suspicions = ref CollectionsMarshal.GetValueRefOrAddDefault(_suspicions, (earlier.Site, later.Site), out _);
        if (suspicions.Run != _run)
        {
            suspicions = (suspicions.Count + 1, _run);
            Suspect = suspicions.Count <= SuspicionsMin || suspicions.Count % SuspicionPeriod == 0 ? earlier : null;
        }
    }

    /// <summary>The last write of an object, and the last reads since then by two threads.</summary>
    private struct History
    {
        public Access Write;
        public Access Read;
        public Access OtherRead;
    }
}
