namespace Wetware.Linearizability.Scheduling;

/// <summary>What a <see cref="Scheduler"/> asks and tells the test that it runs. A site is a place in the rewritten code.</summary>
internal interface IRunObserver
{
    /// <summary>The failed assertions of the current run.</summary>
    FailedAssertions Assertions { get; }

    /// <summary>The thread begins a statement or takes a branch of the user's code.</summary>
    void OnStatement(ControlledThread thread, SiteId site);

    /// <summary>Whether the site is a sleep or a delay after which the user's code continues.</summary>
    bool IsOwnPause(SiteId site);

    /// <summary>Whether the site is in the test's own function or in an assertion, and not in the code under test.</summary>
    bool IsInTest(SiteId site);

    /// <summary>Whether the test's class starts a task or a thread at the site, as with <c>Task.Run(cache.Get)</c>.</summary>
    bool StartsCall(SiteId site);

    /// <summary>Whether the site is in the user's own code, and not in a package or the base library.</summary>
    bool IsUsers(SiteId site);

    /// <summary>The calling real thread takes part in this run for the first time.</summary>
    void OnFirstUseOfThread();

    /// <summary>A timer was set at the site.</summary>
    /// <param name="site">The call that has set it.</param>
    /// <param name="role">What it is for.</param>
    /// <param name="isInReach">Whether virtual time is allowed to jump ahead to the timer while threads are ready to run.</param>
    void OnTimerSet(SiteId site, TimerRole role, bool isInReach);

    /// <summary>Time passes because no thread can run.</summary>
    void OnIdle();

    /// <summary>The timer from the site has fired.</summary>
    void OnTimerFired(SiteId site);

    /// <summary>The code at the site has discarded a task without awaiting it.</summary>
    void OnDiscarded(Task task, SiteId site);

    /// <summary>All calls have ended, and the test disposes of its object.</summary>
    void OnDisposing();

    /// <summary>The code at the site generates code at run time. Generated code is not rewritten, so threads cannot switch in it.</summary>
    void OnGeneratedCode(SiteId site);

    /// <summary>The calling thread compiles code, which takes much longer than a step.</summary>
    void OnCompilation();

    /// <summary>The site calls the file system or native code.</summary>
    void OnExternalCall(SiteId site);

    /// <summary>The site calls a part of F#'s library that starts threads or timers outside the scheduler.</summary>
    void OnFSharpCall(SiteId site);
}
