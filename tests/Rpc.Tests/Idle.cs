namespace Wetware.Rpc.Tests;

/// <summary>
/// Waits until connections have no calls in progress and no references. The messages that are still in flight must bring them to this
/// state.
/// </summary>
internal static class Idle
{
    public static Task Async(params RpcConnection[] connections) =>
        Eventually.TrueAsync(
            () => Array.TrueForAll(connections, connection => connection.IsIdle),
            () => string.Join("; ", connections.Select(connection => connection.Describe()))
        );
}
