namespace Wetware.Linearizability;

/// <summary>A call of <see cref="Model.Lock"/>.</summary>
/// <param name="Verb">The kind of call.</param>
/// <param name="Owner">
/// The caller's identity. A release succeeds only with the same owner as the acquire, so use null in all calls for a lock that anybody may
/// release.
/// </param>
public readonly record struct LockCall(Verb Verb, object? Owner = null)
{
    /// <summary>Tries to take the lock. The call's output is true if it got the lock, and false if the lock was held.</summary>
    public static LockCall Acquire(object? owner = null) => new(Verb.Acquire, owner);

    /// <summary>Releases the lock. The call's output is whether the owner held the lock.</summary>
    public static LockCall Release(object? owner = null) => new(Verb.Release, owner);

    /// <inheritdoc/>
    public override string ToString() => (Verb == Verb.Acquire ? "acquire" : "release") + (Owner is null ? "" : $" {ValueText.Of(Owner)}");
}
