namespace Wetware.Linearizability.Scheduling;

/// <summary>Is told of all that orders the threads of a <see cref="Scheduler"/>.</summary>
internal interface IMemoryObserver
{
    /// <summary>The thread runs the instruction at the site next, with no switch before it.</summary>
    void OnStep(ControlledThread thread, SiteId site);

    /// <summary>The running thread has loaded the value of its last step.</summary>
    void OnRead();

    /// <summary>All threads see all writes so far.</summary>
    void Flush();

    /// <summary>The thread starts or ends, is about to start other threads, or has waited for something.</summary>
    void OnSynchronized(ControlledThread thread);

    /// <summary>The thread begins a call of the test.</summary>
    void OnCall(ControlledThread thread);
}
