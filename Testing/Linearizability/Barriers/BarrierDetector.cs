using System.Runtime.InteropServices;
using Wetware.Linearizability.Races;
using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability.Barriers;

/// <summary>
/// Finds the reads of the user's code that may miss another thread's write in the memory model of .NET (dotnet/runtime,
/// docs/design/specs/Memory-model.md). In a replay, it gives one of them the old value. A barrier is missing only if that replay fails.
/// </summary>
/// <remarks>
/// <para>
/// One thread runs <c>_data = 1; _ready = true</c>, and another <c>if (_ready) Use(_data)</c>. Some schedule stops the reader before it
/// reads <c>_ready</c>, and runs the writer. Nothing orders the accesses of <c>_data</c>, so a replay lets the reader see 0, and that fails.
/// An old <c>_ready</c> or an old cached hash code gives a right result, so such idioms need no rule of their own.
/// </para>
/// <para>
/// Invariant: a stale read is one that the model allows. In doubt, a write is visible. Any acquire pairs with any earlier release, whatever
/// their fields, because other schedules have no such accident. A reference publishes the earlier writes of whatever it leads to. All see a
/// write once another thread has read it, a call has begun, or time has passed.
/// </para>
/// <para>
/// A collection cannot be given its old content. So its use is reported without a replay, if only an unordered flag has announced its change.
/// </para>
/// </remarks>
internal sealed class BarrierDetector(Func<SiteId, IAccessSite?> findSite, AcceptedGaps accepted) : IMemoryObserver
{
    private const string Mend =
        "if a flag or an index guards it, make that volatile, or use Volatile or Interlocked on both sides; "
        + "if a read must not pass an earlier write or plain read, put Interlocked.MemoryBarrier() between them; or use one lock on both sides";

    private const string MendOfVolatile =
        "both accesses are volatile or interlocked, but a volatile read can pass an earlier write or plain read: "
        + "put Interlocked.MemoryBarrier() between them, on both sides; or use one lock on both sides";

    /// <summary>The entries of a vector clock. Further threads share entries, which can only hide a finding.</summary>
    private const int Slots = 64;

    private readonly Dictionary<SiteId, IAccessSite> _sites = [];
    private readonly Dictionary<ControlledThread, ThreadView> _views = [];
    private readonly Dictionary<Location, Write> _writes = [];
    private readonly List<(SiteId Write, SiteId Read)> _candidates = [];
    private readonly HashSet<(SiteId Write, SiteId Read)> _reported = [];

    /// <summary>The first finding for each field.</summary>
    private readonly Dictionary<string, Gap> _gaps = [];

    /// <summary>
    /// What was released by volatile accesses, atomics and locks, and what by libraries. They are apart, because otherwise the end of a
    /// task would publish its plain writes to each volatile read.
    /// </summary>
    private VectorClock _ofMemory;
    private VectorClock _ofLibraries;
    private (ControlledThread? Thread, ThreadView? View) _latest;
    private int _time;

    /// <summary>All threads see the writes up to this time.</summary>
    private int _horizon;

    /// <summary>The time of the latest step without a known target, which may have stored a reference anywhere.</summary>
    private int _unknownStepTime;
    private int? _chosen;

    /// <summary>The stale read of this run. The compiler may keep its value in a register, so it lasts until the reader's next barrier.</summary>
    private (ThreadView Reader, Location Location, Write Missed)? _stale;

    /// <summary>The true value of the location that holds a stale one for the current instruction.</summary>
    private (Location Location, Layout Layout, Bits Value)? _hidden;

    public IEnumerable<Gap> Gaps => _gaps.Values;

    /// <summary>The reads of the current run that could have been stale, each with the write that it would have missed.</summary>
    public IReadOnlyList<(SiteId Write, SiteId Read)> Candidates => _candidates;

    /// <summary>Whether the current run gives one read an old value.</summary>
    public bool IsStaleReplay => _chosen is not null;

    /// <summary>The flag of the first collection that the current run has used without a barrier; null for none.</summary>
    public (SiteId Write, SiteId Read)? FlagOfCollection { get; private set; }

    /// <summary>The detector of the calling thread; null if this run has none, while the thread is not watched, and in an aborted run.</summary>
    public static BarrierDetector? Current =>
        ControlledThread.Current is { Scheduler: { Memory: BarrierDetector detector, IsAborting: false }, IsWatched: true }
            ? detector
            : null;

    private ThreadView View => ViewOf(ControlledThread.Current!);

    /// <param name="stale">The position among the <see cref="Candidates"/> of the read that gets the old value; null for none.</param>
    public void BeginRun(int? stale)
    {
        _views.Clear();
        _writes.Clear();
        _candidates.Clear();
        _ofMemory = default;
        _ofLibraries = default;
        _latest = default;
        _time = _horizon = _unknownStepTime = 0;
        _chosen = stale;
        _stale = null;
        FlagOfCollection = null;
    }

    /// <summary>Whether a missing barrier is known between these accesses.</summary>
    public bool IsKnown((SiteId Write, SiteId Read) pair) => _reported.Contains(pair);

    /// <summary>Lists the missing barrier. Returns it, or null if the test accepts it.</summary>
    public Gap? Report((SiteId Write, SiteId Read) pair)
    {
        var (write, read) = (SiteOf(pair.Write), SiteOf(pair.Read));
        var gap = new Gap(
            GapKinds.MissingBarrier,
            $"nothing orders '{write.Action}' at {write.Place} and '{read.Action}' at {read.Place} on another thread"
        )
        {
            Subject = write.Field ?? read.Field ?? write.Place,
            Mend = write.Ordering == Ordering.None || read.Ordering == Ordering.None ? Mend : MendOfVolatile,
        };
        _reported.Add(pair);
        _gaps.TryAdd(gap.Subject, gap);
        return accepted.Covers(gap) ? null : gap;
    }

    /// <summary>The calling thread takes the address of a field or an element of the object.</summary>
    public void Hold(object holder)
    {
        var view = View;
        view.Reach(holder);
        view.Hold(holder);
    }

    /// <summary>The next step of the calling thread accesses the location.</summary>
    public void Aim(Location location, Layout layout)
    {
        var view = View;
        view.Reach(location.Holder);
        view.Next = (location, layout);
    }

    public void Aim(ref byte address, Layout layout) => View.Next = View.Find(ref address) is { } location ? (location, layout) : null;

    /// <summary>The next step of the calling thread calls the base library with this operand.</summary>
    public void AimCall(object operand, string member)
    {
        if (operand is System.Collections.IEnumerable && operand.GetType().Namespace == "System.Collections.Generic")
        {
            View.Collection ??= (operand, member);
        }
    }

    public void OnRead()
    {
        if (_hidden is var (location, layout, value))
        {
            location.Store(layout, value);
            _hidden = null;
        }
    }

    public void OnCall(ControlledThread thread)
    {
        EndStaleRead(ViewOf(thread));
        Flush();
    }

    public void Flush() => _horizon = _time;

    public void OnSynchronized(ControlledThread thread) => Order(ViewOf(thread), Ordering.Library);

    public void OnStep(ControlledThread thread, SiteId site)
    {
        var view = ViewOf(thread);
        var ordering = (site.Traits & SiteTraits.Orders) == 0 ? Ordering.None : SiteOf(site).Ordering;
        var writes = site.IsWrite || ordering is Ordering.Release or Ordering.Atomic;
        var (next, collection) = (view.Next, view.Collection);
        view.Next = null;
        view.Collection = null;
        if (next is not var (location, layout))
        {
            OnCallOrUnknown(view, site, collection, writes);

            // The exit of a lock is an interlocked operation in practice, so no later read passes it.
            Order(view, ordering == Ordering.Release ? Ordering.Fence : ordering);
        }
        else if (writes)
        {
            Order(view, ordering);
            OnWrite(view, location, layout, site, ordering);
        }
        else
        {
            // An acquire orders only the accesses after it, so a volatile read can itself be stale.
            BeforeRead(view, location, layout, site);
            Order(view, ordering);
        }
    }

    private void Order(ThreadView view, Ordering ordering)
    {
        if (ordering is Ordering.None)
        {
            return;
        }

        EndStaleRead(view);
        if (ordering is not Ordering.Release)
        {
            view.Acquire(_ofMemory);
        }

        if (ordering is Ordering.Library)
        {
            view.Acquire(_ofLibraries);
            view.Release(ref _ofLibraries);
        }
        else if (ordering is Ordering.ProcessFence)
        {
            _stale = null;
            Flush();
        }
        else if (ordering is Ordering.Release or Ordering.Atomic or Ordering.Fence)
        {
            view.Release(ref _ofMemory);
        }
    }

    private void OnCallOrUnknown(ThreadView view, SiteId site, (object Target, string Member)? collection, bool writes)
    {
        if (collection is var (target, member) && (site.Traits & (SiteTraits.InLibrary | SiteTraits.InPackage)) == 0)
        {
            OnCollection(view, target, MemberNames.UseOf(member), site);
        }
        else
        {
            _unknownStepTime = _time;
            if (writes)
            {
                // It may overwrite what another thread has written, and the thread must see its own write.
                view.Horizon = _time;
                EndStaleRead(view);
            }
        }

        // A loop may poll an interlocked counter with plain reads if it also calls SpinWait, as .NET's own code does.
        if (_stale is { Missed.IsAtomic: true })
        {
            EndStaleRead(view);
        }

        view.Receive(_time);
    }

    private void OnCollection(ThreadView view, object target, Use use, SiteId site)
    {
        var location = Location.OfCollection(target);
        view.Reach(target);
        if (
            use != Use.None
            && view.Flag is var (flag, read)
            && _writes.TryGetValue(location, out var change)
            && change.Writer == flag.Writer
            && change.Time < flag.Time
            && MayMiss(view, change, location)
        )
        {
            FlagOfCollection ??= (flag.Site, read);
        }

        if (use == Use.Write)
        {
            _writes[location] = new(view, view.LastWrite = ++_time, site);
        }
    }

    private void OnWrite(ThreadView view, Location location, Layout layout, SiteId site, Ordering ordering)
    {
        if (_stale?.Location == location)
        {
            EndStaleRead(view);
        }

        if (ordering == Ordering.Atomic && layout.MayHaveReferences)
        {
            view.ReadReference(location.Holder, _time);
        }

        _writes[location] = new(view, view.LastWrite = ++_time, site)
        {
            Layout = layout,
            Old = layout.FitsBits ? location.Load(layout) : default,
            IsAtomic = ordering != Ordering.None,
        };
        if (ordering != Ordering.None)
        {
            view.Release(ref _ofMemory);
        }
    }

    private void BeforeRead(ThreadView view, Location location, Layout layout, SiteId site)
    {
        _writes.TryGetValue(location, out var write);
        if (write.Writer is not null && write.Writer != view)
        {
            if (!write.WasRead && write.Layout == layout && layout.FitsBits && MayMiss(view, write, location))
            {
                AddCandidate(view, location, write, site);
            }

            view.Flag = (write, site);
            CollectionsMarshal.GetValueRefOrNullRef(_writes, location) = write with { WasRead = true };
        }

        if (_stale is var (reader, stale, missed) && reader == view && stale == location && missed.Layout == layout)
        {
            _hidden = (location, layout, location.Load(layout));
            location.Store(layout, missed.Old);
        }

        if (layout.MayHaveReferences)
        {
            view.ReadReference(location.Holder, Math.Max(write.Time, _unknownStepTime));
        }
    }

    private void AddCandidate(ThreadView view, Location location, Write write, SiteId site)
    {
        var current = location.Load(write.Layout);
        var old = write.Old;
        if (write.Layout.IsDivisible && !location.IsStatic)
        {
            // Only the first half is new, so that an int? has a value, but not the right one.
            var firstHalf = (UInt128.One << (write.Layout.Bytes * 4)) - 1;
            old = new(null, (current.Number & firstHalf) | (old.Number & ~firstHalf));
        }

        if (old == current)
        {
            return;
        }

        if (_candidates.Count == _chosen)
        {
            _stale = (view, location, write with { Old = old });
        }

        _candidates.Add((write.Site, site));
    }

    private bool MayMiss(ThreadView view, in Write write, Location location) => write.Time > _horizon && !view.Sees(write, location);

    private void EndStaleRead(ThreadView view)
    {
        if (_stale?.Reader == view)
        {
            _stale = null;
        }
    }

    private IAccessSite SiteOf(SiteId id) => _sites.GetValueOrDefault(id) ?? (_sites[id] = findSite(id)!);

    private ThreadView ViewOf(ControlledThread thread)
    {
        if (_latest.Thread != thread)
        {
            _latest = (thread, _views.GetValueOrDefault(thread) ?? (_views[thread] = new(_views.Count % Slots)));
        }

        return _latest.View!;
    }
}
