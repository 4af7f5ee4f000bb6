namespace Wetware.Client;

/// <summary>The members that message handlers use on a <see cref="KeyClient"/>, so that their tests can replace it.</summary>
public interface IKeyClient
{
    /// <inheritdoc cref="KeyClient.GetAsync(string, CancellationToken)"/>
    Task<KeyEntry?> GetAsync(string key, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="KeyClient.PutAsync(string, ReadOnlyMemory{byte}, PutOptions, CancellationToken)"/>
    Task<ulong> PutAsync(
        string key,
        ReadOnlyMemory<byte> value,
        PutOptions options = default,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="KeyClient.DeleteAsync"/>
    Task<bool> DeleteAsync(string key, ulong? expectedRevision = null, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="KeyClient.ListAsync"/>
    IAsyncEnumerable<KeyEntry> ListAsync(string prefix = "", CancellationToken cancellationToken = default);

    /// <inheritdoc cref="KeyClient.WatchAsync"/>
    IAsyncEnumerable<KeyChange> WatchAsync(string prefix = "", ulong from = 0, CancellationToken cancellationToken = default);
}
