using Wetware.Protocol;

namespace Wetware.Client;

/// <summary>
/// The state machine service of a node in this process. A call passes the same checks and fails in the same ways as a remote call, but
/// encodes no RPC message.
/// </summary>
internal interface ILocalMachines
{
    /// <summary>Sends a request to a machine once. The memory is borrowed until the task ends.</summary>
    ValueTask<Outcome> CallAsync(string name, ReadOnlyMemory<byte> request, bool isStale, PooledBuffer reply, CancellationToken stop);
}
