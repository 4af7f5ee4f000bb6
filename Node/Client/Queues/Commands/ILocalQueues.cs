using Wetware.Core;
using Wetware.Protocol;

namespace Wetware.Client;

/// <summary>
/// The queue service of a node in this process. It makes the same checks as for a call, and fails in the same way, but needs no message.
/// </summary>
internal interface ILocalQueues : ICommandTarget
{
    /// <summary>Answers an encoded query. The memory is borrowed until the task ends.</summary>
    /// <returns>The answer, which can lie in <paramref name="answer"/>.</returns>
    ValueTask<ReadOnlyMemory<byte>> QueryAsync(
        GroupId group,
        bool isStale,
        ReadOnlyMemory<byte> query,
        PooledBuffer answer,
        CancellationToken cancellationToken
    );
}
