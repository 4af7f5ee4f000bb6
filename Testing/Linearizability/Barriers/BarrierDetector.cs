using System.Runtime.InteropServices;
using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability.Barriers;

/// <summary>
/// Finds plain accesses of the user's code that follow another thread's write with no barrier between them. The scheduler's memory is
/// sequentially consistent, so such code gives right results here, but the compiler and an Arm processor may reorder it.
/// </summary>
/// <remarks>
/// <para>
/// One thread runs <c>_data = 1; _ready = true</c>, and another <c>if (_ready) Use(_data)</c>. Some schedule stops the reader before it
/// reads <c>_ready</c>, and runs the writer. No release follows the write and no acquire precedes the read, so the pair is reported.
/// </para>
/// <para>
/// It errs on the side of silence. Any acquire is taken to pair with any earlier release, whatever their fields, because other schedules
/// have no such accident. The following are correct in the memory model of .NET (dotnet/runtime, docs/design/specs/Memory-model.md), and
/// are not reported: a plain reference, whose store publishes its object; the fields of an object that were written before the reader had
/// it; a plain read of a number that is written atomically, unless the reader spins on it or relies on it for other data; a volatile read of
/// a number that is written under a lock, whose other data is judged on its own; a read that the call checks again under a lock or after a barrier; and a cached number that each thread computes alike.
/// </para>
/// </remarks>
internal sealed class BarrierDetector(Func<SiteId, IAccessSite?> findSite, AcceptedGaps accepted) : IMemoryObserver
{
    /// <summary>Stands for the size of a value that is or contains a reference.</summary>
    public const int OfReference = 0;

    /// <summary>The entries of a vector clock. Further threads share entries, which can only hide a finding.</summary>
    private const int Slots = 64;

    /// <summary>So many plain reads of one location, with no call of a library between them, are a loop that may read it only once.</summary>
    private const int SpinReadsMin = 32;

    /// <summary>The most reads of one call that wait for their check. Further ones are ignored.</summary>
    private const int SpeculationsMax = 16;

    private readonly Dictionary<SiteId, IAccessSite> _sites = [];
    private readonly Dictionary<ControlledThread, ThreadView> _views = [];
    private readonly Dictionary<Location, Write> _writes = [];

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

    public IEnumerable<Gap> Gaps => _gaps.Values;

    /// <summary>The first finding of the current run that the test does not accept.</summary>
    public Gap? Found { get; private set; }

    /// <summary>The detector of the calling thread; null if this run has none, while the thread is not watched, and in an aborted run.</summary>
    public static BarrierDetector? Current =>
        ControlledThread.Current is { Scheduler: { Memory: BarrierDetector detector, IsAborting: false }, IsWatched: true }
            ? detector
            : null;

    private ThreadView View => ViewOf(ControlledThread.Current!);

    public void BeginRun()
    {
        _views.Clear();
        _writes.Clear();
        _ofMemory = default;
        _ofLibraries = default;
        _latest = default;
        _time = 0;
        Found = null;
    }

    /// <summary>Call it only if no thread was cut off in the middle of a call.</summary>
    public void EndRun()
    {
        foreach (var view in _views.Values)
        {
            Commit(view);
        }
    }

    /// <summary>The calling thread takes the address of a field or an element of the object.</summary>
    public void Hold(object holder)
    {
        var view = View;
        view.Reach(holder, _time);
        view.Hold(holder);
    }

    /// <summary>The next step of the calling thread accesses the location.</summary>
    public void Aim(Location location, int bytes)
    {
        var view = View;
        view.Reach(location.Holder, _time);
        view.Next = (location, bytes);
    }

    public void Aim(ref byte address, int bytes) => View.Next = View.Find(ref address) is { } location ? (location, bytes) : null;

    public void OnCall(ControlledThread thread)
    {
        var view = ViewOf(thread);
        Commit(view);
        view.BeginCall(_time);
    }

    public void OnSynchronized(ControlledThread thread)
    {
        // A worker makes no calls of the test, so its reads count once it has waited for anything but a lock.
        var view = ViewOf(thread);
        if (view.Speculations.Count > 0 && OrderingOf(thread.Site) != Ordering.Lock)
        {
            Commit(view);
        }

        Order(view, Ordering.Library);
    }

    public void OnStep(ControlledThread thread, SiteId site)
    {
        var view = ViewOf(thread);
        var ordering = OrderingOf(site);
        var writes = site.IsWrite || ordering is Ordering.Release or Ordering.Atomic;
        if (view.Next is null || ordering != Ordering.None)
        {
            view.EndReads(_time);
        }

        Order(view, ordering);
        if (view.Next is not var (location, bytes))
        {
            return;
        }

        view.Next = null;
        if (writes)
        {
            OnWrite(thread, location, bytes, site, isAtomic: ordering != Ordering.None);
        }
        else
        {
            OnRead(view, location, bytes, site, isAtomic: ordering != Ordering.None);
        }
    }

    private void Order(ThreadView view, Ordering ordering)
    {
        if (ordering is Ordering.None)
        {
            return;
        }

        if (ordering is not Ordering.Release)
        {
            view.Acquire(_ofMemory);
            view.Unacquired = null;
        }

        if (ordering is Ordering.Library)
        {
            view.Acquire(_ofLibraries);
            view.Release(ref _ofLibraries);
            return;
        }

        if (ordering is Ordering.Release or Ordering.Atomic or Ordering.Fence)
        {
            view.Release(ref _ofMemory);
            view.IsFenced = ordering is not Ordering.Release;
        }

        if (view.Speculations.Count > 0 && ordering is Ordering.Lock or Ordering.Atomic or Ordering.Fence)
        {
            DropChecked(view, ordering);
        }
    }

    private static void DropChecked(ThreadView view, Ordering ordering) =>
        view.Speculations.RemoveAll(one => ordering is Ordering.Fence || view.Follows(one.Write));

    private void OnWrite(ControlledThread thread, Location location, int bytes, SiteId site, bool isAtomic)
    {
        var view = ViewOf(thread);
        ref var last = ref CollectionsMarshal.GetValueRefOrAddDefault(_writes, location, out var exists);
        var write = new Write(view, ++_time, site)
        {
            IsRelease = isAtomic || view.IsFenced,
            FillsCache = thread.Locks.Count == 0 && view.Zeros.Count > 0 && view.Zeros.Remove(location),
            IsUnderLock = thread.Locks.Count > 0,
            CallBegan = view.CallBegan,
        };
        if (exists && bytes != OfReference && !last.IsRelease && IsUnordered(view, last, location) && !IsOfCache(last, site))
        {
            Report(last, site);
        }

        last = write;
        view.LastWrite = write.Time;
        view.IsFenced &= isAtomic;
        if (isAtomic)
        {
            view.Release(ref _ofMemory);
        }
    }

    private void OnRead(ThreadView view, Location location, int bytes, SiteId site, bool isAtomic)
    {
        var mayBeCache = bytes is sizeof(int) or sizeof(long) || (bytes is sizeof(byte) or sizeof(short) && SiteOf(site).IsSmallNumber);
        if (mayBeCache && location.IsZero(bytes))
        {
            view.Zeros.Add(location);
        }

        var hasSpun = !isAtomic && view.CountRead(location) >= SpinReadsMin;
        if (!_writes.TryGetValue(location, out var write) || view.Follows(write))
        {
            return;
        }

        if (hasSpun && IsUnordered(view, write, location) && write.Time > view.ReadsBegan)
        {
            Report(write, site);
        }
        else if (write.IsRelease || (isAtomic && write.IsUnderLock))
        {
            if (!isAtomic && bytes != OfReference)
            {
                view.Unacquired = (write, site);
            }
        }
        else if (
            view.Unacquired is var (flag, read)
            && flag.Writer == write.Writer
            && write.Time > flag.CallBegan
            && write.Time < flag.Time
        )
        {
            Speculate(view, flag, read);
        }
        else if (bytes != OfReference && IsUnordered(view, write, location) && !IsOfCache(write, site))
        {
            Speculate(view, write, site);
        }
    }

    private static bool IsUnordered(ThreadView view, Write write, Location location) =>
        !view.Follows(write) && !view.HasReachedAfter(write, location);

    private static void Speculate(ThreadView view, Write write, SiteId read)
    {
        if (view.Speculations.Count < SpeculationsMax)
        {
            view.Speculations.Add((write, read));
        }
    }

    private Ordering OrderingOf(SiteId site) => (site.Traits & SiteTraits.Orders) == 0 ? Ordering.None : SiteOf(site).Ordering;

    private bool IsOfCache(Write write, SiteId other) => write.FillsCache && SiteOf(write.Site).Method == SiteOf(other).Method;

    private void Commit(ThreadView view)
    {
        foreach (var (write, read) in view.Speculations)
        {
            Report(write, read);
        }

        view.Speculations.Clear();
    }

    private void Report(Write write, SiteId access)
    {
        var (first, second) = (SiteOf(write.Site), SiteOf(access));
        var field = Array.Find([first, second], static site => site.Field is not null)?.Field ?? first.Place;
        if (!_gaps.ContainsKey(field) || Found is null)
        {
            var gap = new Gap(
                GapKinds.MissingBarrier,
                $"nothing orders '{first.Action}' at {first.Place} and '{second.Action}' at {second.Place} on another thread"
            )
            {
                Subject = field,
                Mend = MissingBarrierException.Mend,
            };
            _gaps.TryAdd(field, gap);
            if (!accepted.Covers(gap))
            {
                Found ??= gap;
            }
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
