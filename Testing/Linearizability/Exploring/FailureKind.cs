using Wetware.Linearizability.Barriers;
using Wetware.Linearizability.Races;
using Wetware.Linearizability.Scheduling;
using Wetware.Linearizability.Weaving;

namespace Wetware.Linearizability.Exploring;

/// <summary>What two failures must share to count as the same bug.</summary>
/// <param name="Type">The type of the exception; <see cref="Hang"/> for a hang, and <see cref="CheckResult"/> for a wrong history.</param>
/// <param name="Place">Where the user's code has thrown the exception.</param>
/// <param name="IsCrash">Whether it is a bug whatever the test expects: a data race, or a runtime error in the code under test.</param>
internal readonly record struct FailureKind(Type Type, string? Place = null, bool IsCrash = false)
{
    public static FailureKind MissingBarrier => new(typeof(BarrierDetector), IsCrash: true);

    /// <summary>
    /// The exception that was a wrong result. An expiry that makes <c>Get</c> return null does not excuse the
    /// <see cref="ObjectDisposedException"/> of a <c>Get</c> that has raced with it.
    /// </summary>
    public Type? WrongException { get; init; }

    /// <summary>Whether it is a runtime error that a call has received. A value that has expired can cause that in correct code.</summary>
    public bool MayFollowExpiry { get; init; }

    /// <summary>Whether an invariant has failed. It must hold however much time has passed.</summary>
    public bool IsOfInvariant { get; init; }

    /// <summary>Whether an assertion or the test's own class has thrown it.</summary>
    public bool IsOfTest { get; init; }

    public static FailureKind Of(Exception thrown, Site? origin, string testClass)
    {
        var isRuntimeError =
            thrown is NullReferenceException or IndexOutOfRangeException or InvalidCastException or DivideByZeroException
            || IsUnpairedRelease(thrown.GetType());
        return new(thrown.GetType(), origin?.Place, thrown is DataRaceException || (isRuntimeError && origin?.Class != testClass))
        {
            MayFollowExpiry = isRuntimeError && !IsUnpairedRelease(thrown.GetType()),
            IsOfTest = origin?.Class == testClass || FailedAssertions.IsAssertion(thrown.GetType()),
        };
    }

    /// <param name="thrown">The exception that was the wrong result; null if it was a value.</param>
    public static FailureKind OfWrongResult(Type? thrown) =>
        new(typeof(CheckResult), IsCrash: IsUnpairedRelease(thrown)) { WrongException = thrown };

    public override string ToString() =>
        Type.Name switch
        {
            nameof(Hang) => "a hang",
            nameof(CheckResult) => "a wrong result",
            var name => Place is null ? name : $"{name} at {Place}",
        };

    /// <summary>Whether code has released what it did not hold. No passing of time explains that.</summary>
    private static bool IsUnpairedRelease(Type? thrown) =>
        thrown == typeof(SemaphoreFullException) || thrown == typeof(SynchronizationLockException);
}
