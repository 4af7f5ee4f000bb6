using System.Security.Cryptography;

namespace Wetware.Bench.Brokers;

/// <summary>Servers that were running before the benchmark. Their settings and costs are unknown, and others may use them.</summary>
/// <param name="system">The name of the system.</param>
/// <param name="own">The name of the benchmark's queue, and the prefix of its keys.</param>
/// <param name="connect">Connects the client with a number.</param>
/// <param name="remove">Removes that queue and those keys.</param>
internal sealed class RunningBroker(string system, string own, Func<int, Task<IPublisher>> connect, Func<Task> remove) : IBroker
{
    private bool _isUsed;

    public string Name => $"{system}, your servers";

    public Servers Servers { get; } = new();

    public string KeyPrefix => $"{own}/k/";

    /// <summary>A name that nobody else uses.</summary>
    public static string NewName() => "bench-" + RandomNumberGenerator.GetHexString(12, lowercase: true);

    public async Task<IPublisher> ConnectAsync(int number, CancellationToken cancellationToken)
    {
        var client = await connect(number);
        _isUsed = true;
        return client;
    }

    public async ValueTask DisposeAsync()
    {
        Servers.Dispose();
        try
        {
            await remove();
        }
        catch (Exception) when (!_isUsed)
        {
            // No client has reached the servers, and that failure is the one to report.
        }
    }
}
