namespace Wetware.Linearizability.Scheduling;

/// <summary>What a <see cref="Scheduler"/> asks and tells the test that it runs.</summary>
internal interface IRunObserver
{
    /// <summary>Whether the site is in the test's own function, and not in the code under test.</summary>
    bool IsInTest(SiteId site);

    /// <summary>The calling real thread takes part in this run for the first time.</summary>
    void OnFirstUseOfThread();

    /// <summary>A timer was set at the site, or the one from there has fired.</summary>
    void OnTimer(SiteId site, bool hasFired);

    /// <summary>The site calls the file system or native code.</summary>
    void OnExternalCall(SiteId site);
}
