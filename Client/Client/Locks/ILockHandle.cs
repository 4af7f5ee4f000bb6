namespace Wetware.Client;

/// <summary>The members of a <see cref="LockHandle"/> that application code uses, as an interface that tests can mock.</summary>
public interface ILockHandle : IAsyncDisposable
{
    /// <inheritdoc cref="LockHandle.Lease"/>
    LockLease Lease { get; }

    /// <inheritdoc cref="LockHandle.FencingToken"/>
    ulong FencingToken { get; }

    /// <inheritdoc cref="LockHandle.Lost"/>
    CancellationToken Lost { get; }

    /// <inheritdoc cref="LockHandle.IsHeld"/>
    bool IsHeld { get; }

    /// <inheritdoc cref="LockHandle.ReleaseAsync"/>
    Task<bool> ReleaseAsync(CancellationToken cancellationToken = default);
}
