using Wetware.Core;
using Wetware.Protocol;

namespace Wetware.Client;

/// <summary>
/// The queue service of a node in this process. A call passes the same checks and fails in the same ways as a remote call, but encodes no
/// RPC message.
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
