namespace Wetware.Linearizability;

/// <summary>
/// The kinds of <see cref="Gap"/>: things that a test could not check. Some kinds fail the test under the conditions given here, unless the
/// test's options accept them. All other gaps are only listed.
/// </summary>
[Flags]
public enum GapKinds
{
    /// <summary>No gap.</summary>
    None = 0,

    /// <summary>
    /// A timer or timeout was set, but never fired in any run. This fails a strict test if your code sets the timer in many runs and it would
    /// start work: it has a callback, or your code continues after it.
    /// </summary>
    Timer = 1 << 0,

    /// <summary>
    /// A timeout expired because virtual time jumped ahead while threads were ready to run, which simulates a stall. The timeout's
    /// exception ended the run, so that run was not judged.
    /// </summary>
    EarlyTimeout = 1 << 1,

    /// <summary>
    /// An assembly was not rewritten, so each call into it ran without a thread switch. This fails a strict test if the assembly was loaded from
    /// memory, not from a file.
    /// </summary>
    Assembly = 1 << 2,

    /// <summary>
    /// Several threads used an object whose code is not rewritten, or the same elements of an array or a span. It fails the test if they
    /// do so at once and one of them writes, unless the object is a generated proxy. If its thread safety is unknown, it fails only a
    /// strict test, and only if your own code makes one of the calls.
    /// </summary>
    SharedObject = 1 << 3,

    /// <summary>
    /// A call of the file system or of native code ran without a thread switch. This fails the test if one thread writes a file that
    /// another uses. It fails a strict test if your code uses one native library on two threads at once, or if a simulated cluster calls one.
    /// </summary>
    ExternalCall = 1 << 4,

    /// <summary>
    /// Static fields were not reset between runs. This fails a strict test if a run changes static state of your own code that cannot be
    /// restored, such as by cancelling a token source. If the options accept this kind, no static fields are reset at all. The cluster
    /// simulator never resets the static fields of packages.
    /// </summary>
    StaticFields = 1 << 5,

    /// <summary>
    /// No run of a scenario (a test without a model) had two threads at work at once. This fails a strict test if no run had a second thread at
    /// all.
    /// </summary>
    SingleThread = 1 << 6,

    /// <summary>An assertion failed, and its exception was caught or lost. It fails the test, unless a loop polls it until it passes.</summary>
    CaughtAssertion = 1 << 7,

    /// <summary>
    /// A run of the cluster simulator injected faults, and none of them hit the simulated host that the gap names. This fails a strict test if
    /// the host is not exempt from faults, and in every run its program ends before the faults.
    /// </summary>
    HostWithoutFault = 1 << 8,

    /// <summary>
    /// A task that your code never awaited threw or had not ended, or a request to a simulated web application threw. This fails the test
    /// if a task's exception indicates a bug, such as a null reference, or if background work does not come to rest before an invariant.
    /// In a test without a model, it also fails for any exception that never occurs if calls and their background work run one at a time.
    /// </summary>
    UnobservedWork = 1 << 9,

    /// <summary>
    /// Some runs failed only because much time had passed, without a race: a session expired, or the timeout of a lock. This fails a strict
    /// test. If the time has passed by jumps to timers, it also fails a test that sets <see cref="ExploreOptions.TimeJumpMax"/>.
    /// Unless an invariant has failed, it is only listed if a call has stood still for long, or for a wrong result or a hang in a test without
    /// a model.
    /// </summary>
    TimeAssumption = 1 << 10,

    /// <summary>
    /// A variable or field that the test's functions capture kept its state between runs, so only the first run saw its first use. If the
    /// options accept this kind, no captured object is reset.
    /// </summary>
    CapturedObject = 1 << 11,

    /// <summary>In a test without a model, the calls of some runs had too many possible orders, so those runs were not judged.</summary>
    UndecidedHistory = 1 << 12,

    /// <summary>
    /// A call of code that is not rewritten reached objects that the race detector did not check: too many, those of a compiled
    /// expression, or the collection behind a synchronized wrapper. This never fails the test.
    /// </summary>
    ReachableObjects = 1 << 13,

    /// <summary>
    /// A test without a model left out a part of a result. This fails a strict test if that part cannot be read, if an operation never
    /// returned, or if there is neither a result nor an invariant. Ids, times and parts that other threads could change are only listed. If the
    /// options accept it, a result may also depend on when background work has run, even after that work has ended.
    /// </summary>
    UncomparedResult = 1 << 14,

    /// <summary>
    /// With no lock, volatile access or other barrier to prevent it, the compiler or the processor may let a read miss another thread's
    /// write, and a run in which it did has failed. This fails a strict test.
    /// </summary>
    MissingBarrier = 1 << 15,

    /// <summary>Runs changed a variable that the test's functions capture, and later runs did not see that. This never fails the test.</summary>
    ResetVariable = 1 << 16,
}
