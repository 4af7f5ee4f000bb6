using Wetware.Protocol;

namespace Wetware.Client;

/// <summary>
/// The machine service of a node in this process. It makes the same checks as for a call, and fails in the same way, but needs no message.
/// </summary>
internal interface ILocalMachines
{
    /// <summary>Sends a request to a machine once. The memory is borrowed until the task ends.</summary>
    ValueTask<Outcome> CallAsync(string name, ReadOnlyMemory<byte> request, bool isStale, PooledBuffer reply, CancellationToken stop);
}
