using Wetware.Client;
using Wetware.Host;

namespace Wetware.Testing.Hosts;

/// <summary>The temporary folder of a test's node. The host creates it before its node or client, and so disposes of it after them.</summary>
internal sealed class TemporaryNode : IAsyncDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("ww-test-host-");
    private WetwareNode? _beside;

    public RuntimeOptions Isolate(RuntimeOptions options) =>
        options with
        {
            DataFolder = _folder.FullName,
            Listen = RuntimeOptions.Default.Listen,
            Advertise = [],
            Join = [],
            Discover = [],
            ExpectedNodes = 0,
            Votes = true,
            LeaveOnStop = false,
            IdentityFile = null,
            IsIsolated = true,
            Secret = null,
            SecretFile = null,
            Authority = null,
            Allow = [],
            PolicyFile = null,
        };

    /// <summary>Starts a node for a host that has only a client, and returns how to connect to it. It blocks, as a factory of services must.</summary>
    public (string[] Addresses, WetwareClientOptions Options) StartFor(WetwareClientOptions client)
    {
        var options = WetwareOptions.Default with
        {
            DataFolder = _folder.FullName,
            Namespace = client.Namespace,
            Insecure = client.Insecure,
            IsIsolated = true,
        };
        _beside = Task.Run(() => WetwareNode.StartAsync(options)).GetAwaiter().GetResult();
        return (
            [.. _beside.Addresses.Select(static address => address.ToString())],
            client with
            {
                IsIsolated = true,
                Secret = null,
                SecretFile = null,
            }
        );
    }

    public async ValueTask DisposeAsync()
    {
        if (_beside is not null)
        {
            await _beside.DisposeAsync().ConfigureAwait(false);
        }

        _folder.Delete(recursive: true);
    }
}
