using Wetware.Core;
using Wetware.Linearizability.Scheduling;
using Wetware.Linearizability.Weaving;

namespace Wetware.Linearizability.Exploring;

/// <summary>Tells a race that needs a timer from a test that only assumes that little time passes.</summary>
/// <remarks>
/// A test adds two sessions and counts them, and a timer removes sessions after 20 minutes. Some schedule skips that time, and the count
/// is wrong. It is also wrong if the timer runs between two calls, so no race is needed: the failure is excused. A timer that flushes a
/// buffer without its lock loses an item only if it overlaps a call. No serial schedule fails, so that failure stands.
/// A timeout can expire only in the middle of a call. Its failure is excused if it also occurs while no two threads use the same field.
/// A failure is also excused if a call has stood still for long. See <see cref="Shortened"/>.
/// </remarks>
internal sealed class TimeAssumptions(ExploreOptions options, Scheduler scheduler, Sandbox sandbox, string testClass, bool isOwnModel)
{
    /// <summary>How many schedules look for the same failure without a race.</summary>
    private const int Trials = 500;

    /// <summary>
    /// The verdicts so far. Each holds only for the same timers: that the expiry of a session explains one wrong result says nothing about
    /// another, in whose run only a flush has fired.
    /// </summary>
    private readonly Dictionary<(FailureKind Kind, bool HasTimedOut, bool IsBrief, string Timers), bool> _isExcused = [];

    /// <summary>
    /// The same schedule in which calls stand still only for the given time; null if none did for longer. A clock that is read before a lock is
    /// stale after a millisecond, while a session expires only after the long stall.
    /// </summary>
    public static Switch[]? Shortened(Switch[] switches, TimeSpan stall) =>
        Array.Exists(switches, static one => one.StallsCall && one.Idle > SkippedTime.Crossing)
            ? Array.ConvertAll(switches, one => one.StallsCall ? one with { Idle = stall } : one)
            : null;

    public static Gap GapOf(FailureKind kind) => new(GapKinds.TimeAssumption, kind.ToString());

    /// <summary>The option that makes a failure of the last run fail the test even if it needs nothing but time; null for none.</summary>
    public string? RejectingOption(FailureKind kind)
    {
        // Without a model, whatever one thread alone gives is right.
        var isOfJudge = isOwnModel && (kind.Type == typeof(CheckResult) || kind.Type == typeof(Hang));
        var isStall = scheduler.Skipped.HasStalledCall && !(kind.IsOfInvariant && options.Strict);
        if (isOfJudge || isStall || options.Accepts.Covers(GapOf(kind)))
        {
            return null;
        }

        if (options.Strict)
        {
            return nameof(options.Strict);
        }

        return options.ExplicitTimeJumpMax is not null && scheduler.Skipped.BetweenCalls == TimeSpan.Zero
            ? nameof(options.TimeJumpMax)
            : null;
    }

    /// <summary>Whether the failure of the run that has just ended is only listed. See <see cref="NeedsOnlyTime"/>.</summary>
    public bool Excuses(FailureKind kind, ulong seed, Func<IStrategy, FailureKind?> run) =>
        RejectingOption(kind) is null
            ? IsAssertionAfterPause(kind) || NeedsOnlyTime(kind, seed, run)
            : IsAssertionAfterPause(kind) && !kind.IsOfInvariant;

    /// <summary>Whether the failure of the run that has just ended needs nothing but time.</summary>
    /// <param name="kind">That failure.</param>
    /// <param name="seed">Decides the trials.</param>
    /// <param name="run">Runs the same program under another schedule, and returns its failure, if any.</param>
    public bool NeedsOnlyTime(FailureKind kind, ulong seed, Func<IStrategy, FailureKind?> run)
    {
        var skipped = scheduler.Skipped;
        if (
            skipped.Total == TimeSpan.Zero
            || (skipped.IsBrief && skipped.BetweenCalls == TimeSpan.Zero)
            || (kind.IsCrash && !(kind.MayFollowExpiry && skipped.BetweenCalls > TimeSpan.Zero))
        )
        {
            return false;
        }

        if (skipped.HasStalledCall || (!kind.IsCrash && IsTimeoutWithoutRace()))
        {
            return true;
        }

        HashSet<SiteId> fired = [.. scheduler.FiredSites];
        var key = (kind, skipped.HasTimedOut, skipped.IsBrief, string.Join(' ', fired.Select(static site => site.Number).Order()));
        if (!_isExcused.TryGetValue(key, out var isExcused))
        {
            TimeSpan[] idleTimes = [.. scheduler.Switches.Select(static one => one.Idle).Where(static idle => idle > TimeSpan.Zero)];
            var random = new Prng(seed);
            var any = new RandomStrategy(seed);

            // A runtime error that a timer causes is a bug, so only idle time may explain one.
            var jump = kind.IsCrash ? TimeSpan.Zero : skipped.ToTimers;
            for (var trial = 0; trial < Trials && !isExcused; trial++)
            {
                // Each statement of the test's class counts as a call, so a serial schedule can still break a critical section there.
                isExcused =
                    run(new SerialStrategy(random.Fork(), jump, idleTimes)) == kind
                    && !(scheduler.Skipped.HasTimedOut && HasConflict(site => site.Class == testClass));
                if (isExcused && scheduler.Skipped.Total == TimeSpan.Zero)
                {
                    // It needs no time at all.
                    isExcused = false;
                    break;
                }

                isExcused = isExcused || (skipped.HasTimedOut && !kind.IsCrash && run(any.Next()) == kind && IsTimeoutWithoutRace());
            }

            // A trial that has needed a further timer explains only this program, because others may not set that timer.
            if (!isExcused || fired.IsSupersetOf(scheduler.FiredSites))
            {
                _isExcused[key] = isExcused;
            }
        }

        return isExcused;
    }

    /// <summary>A pause also passes with one thread, so results and hangs after it are judged. An assertion may not expect it.</summary>
    public bool IsAssertionAfterPause(FailureKind kind) =>
        scheduler.Host.Paused > TimeSpan.Zero && !kind.IsCrash && kind.Type.IsAssignableTo(typeof(Exception));

    private bool IsTimeoutWithoutRace() => scheduler.Skipped.HasTimedOut && !HasConflict(static _ => true);

    /// <summary>
    /// Whether a thread has used a field that a preempted thread has used since its last wait, and one of them has written it. A thread
    /// that ignores the timeout of a lock does that. Fields are compared by name, and atomic operations by their place.
    /// </summary>
    private bool HasConflict(Predicate<Site> counts)
    {
        var used = new HashSet<(ControlledThread Thread, string Field, bool IsWrite)>();
        var preempted = new HashSet<ControlledThread>();
        foreach (var step in scheduler.Trace)
        {
            _ = step.Kind == StepKind.Preemption ? preempted.Add(step.Thread) : preempted.Remove(step.Thread);
            var site = step.Kind == StepKind.Access && scheduler.Observer!.IsUsers(step.Site) ? sandbox.Find(step.Site) : null;
            var (field, isWrite) = site?.Action.Split(' ', '.') switch
            {
                ["read" or "write", var name] => (name, step.Site.IsWrite),
                [nameof(Interlocked), ..] => (site.Place, true),
                _ => (null, false),
            };
            if (field is not null && counts(site!))
            {
                if (preempted.Any(other => used.Contains((other, field, true)) || (isWrite && used.Contains((other, field, false)))))
                {
                    return true;
                }

                used.Add((step.Thread, field, isWrite));
            }
            else if (
                step.Kind == StepKind.Invoke
                || site?.Action.Split('.')[^1] is "Wait" or "WaitAsync" or "WaitOne" or "TryEnter" or "Run"
            )
            {
                used.RemoveWhere(one => one.Thread == step.Thread);
            }
        }

        return false;
    }
}
