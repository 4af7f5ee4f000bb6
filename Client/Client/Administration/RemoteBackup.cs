using Wetware.Core;
using Wetware.Protocol.Wire;

namespace Wetware.Client;

/// <summary>
/// A copy of the cluster's replicated state on a node. Its parts can be fetched in any order and concurrently. Together, they are a file
/// for <c>ww restore</c>, which contains its own checksums. Dispose it when the copy is no longer needed.
/// </summary>
public sealed class RemoteBackup : IDisposable
{
    private readonly Backup.Client _backup;

    internal RemoteBackup(Backup.Client backup, ulong id, ulong index, long bytes) =>
        (_backup, Id, Index, Bytes) = (backup, id, index, bytes);

    /// <summary>
    /// A hash of the content. Pass it to <c>WetwareSession.OpenBackupAsync</c> to continue an interrupted backup on the same node.
    /// </summary>
    public ulong Id { get; }

    /// <summary>The Raft log index of group 1 (the shard that every member replicates) in this copy.</summary>
    public ulong Index { get; }

    /// <summary>The size of the copy in bytes.</summary>
    public long Bytes { get; }

    /// <summary>Notes on the copy, one line each. Those of a partial copy name its missing groups and blobs, and its damaged data.</summary>
    public IReadOnlyList<string> Warnings { get; internal init; } = [];

    /// <summary>Fetches some of the bytes.</summary>
    /// <returns>At least one byte, unless <paramref name="offset"/> is the end.</returns>
    /// <exception cref="WetwareException">The node was lost, or its copy is damaged.</exception>
    public Task<byte[]> ReadAsync(long offset, int count, CancellationToken cancellationToken = default) =>
        RpcFailures.TranslateAsync(
            async () =>
            {
                using var answer = _backup.Read((ulong)offset, (uint)count, cancellationToken);
                return (await answer.ConfigureAwait(false)).Bytes.ToArray();
            },
            cancellationToken
        );

    /// <summary>
    /// Tells the node that the caller has stored the copy safely. Without this call, the node keeps the disk space for ten minutes after
    /// the last read.
    /// </summary>
    /// <exception cref="WetwareException">The node was lost.</exception>
    public Task FinishAsync(CancellationToken cancellationToken = default) => _backup.Finish(cancellationToken).WhenDoneAsync();

    /// <inheritdoc/>
    public void Dispose() => _backup.Dispose();
}
