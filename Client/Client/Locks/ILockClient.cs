namespace Wetware.Client;

/// <summary>The operations of a <see cref="LockClient"/> that application code uses, as an interface that tests can mock.</summary>
public interface ILockClient
{
    /// <inheritdoc cref="LockClient.AcquireAsync"/>
    Task<ILockHandle> AcquireAsync(string name, LockOptions? options = null, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="LockClient.TryAcquireAsync"/>
    Task<ILockHandle?> TryAcquireAsync(
        string name,
        TimeSpan wait = default,
        LockOptions? options = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="LockClient.GetHoldersAsync"/>
    Task<IReadOnlyList<LockLease>> GetHoldersAsync(string name, CancellationToken cancellationToken = default);
}
