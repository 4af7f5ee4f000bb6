using Wetware.Client;
using Wetware.Rpc;

namespace Wetware.Cli.Connections;

/// <summary>Keeps a command running when its node is lost, and tells the user about it.</summary>
internal static class Failover
{
    /// <inheritdoc cref="WetwareClient.KeepRunningAsync"/>
    public static Task<int> RunAsync(WetwareClient client, Func<Task<int>> work, CancellationToken cancellationToken)
    {
        var hasLost = false;
        return client.KeepRunningAsync(AttemptAsync, cancellationToken);

        async Task<int> AttemptAsync()
        {
            var address = client.Address;
            if (hasLost)
            {
                await Console.Error.WriteLineAsync($"ww: continuing with {address}", CancellationToken.None).ConfigureAwait(false);
            }

            try
            {
                return await work().ConfigureAwait(false);
            }
            catch (RpcException lost) when (lost.Type == RpcErrorType.Disconnected)
            {
                hasLost = true;
                await Console
                    .Error.WriteLineAsync($"ww: lost {address}; looking for another node", CancellationToken.None)
                    .ConfigureAwait(false);
                throw;
            }
        }
    }
}
