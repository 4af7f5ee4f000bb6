using Wetware.Linearizability.Barriers;
using Wetware.Linearizability.Races;
using Wetware.Linearizability.Weaving;

namespace Wetware.Linearizability.Exploring;

/// <summary>What two failures must share to count as the same bug.</summary>
/// <param name="Type">The type of the exception; <see cref="Hang"/> for a hang, and <see cref="CheckResult"/> for a wrong history.</param>
/// <param name="Place">Where the user's code has thrown the exception.</param>
/// <param name="IsCrash">Whether it is a bug whatever the test expects: a data race, or a runtime error in the code under test.</param>
internal readonly record struct FailureKind(Type Type, string? Place = null, bool IsCrash = false)
{
    /// <summary>Whether it is a runtime error that a call has received. A value that has expired can cause that in correct code.</summary>
    public bool MayFollowExpiry { get; init; }

    /// <summary>Whether an invariant has failed. It must hold however much time has passed.</summary>
    public bool IsOfInvariant { get; init; }

    public static FailureKind Of(Exception thrown, Site? origin, string testClass)
    {
        var isRuntimeError =
            thrown
            is NullReferenceException
                or IndexOutOfRangeException
                or InvalidCastException
                or DivideByZeroException
                or SemaphoreFullException
                or SynchronizationLockException;
        return new(
            thrown.GetType(),
            origin?.Place,
            thrown is DataRaceException or MissingBarrierException || (isRuntimeError && origin?.Class != testClass)
        )
        {
            MayFollowExpiry = isRuntimeError && thrown is not (SemaphoreFullException or SynchronizationLockException),
        };
    }

    public override string ToString() =>
        Type.Name switch
        {
            nameof(Hang) => "a hang",
            nameof(CheckResult) => "a wrong result",
            var name => Place is null ? name : $"{name} at {Place}",
        };
}
