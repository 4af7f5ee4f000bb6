using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host;
using Wetware.Host.Backup;
using Wetware.Testing.Deterministic.Os;

namespace Wetware.Testing.Deterministic.Scenarios;

/// <summary>
/// Acts as an orchestrator, such as Kubernetes, for the nodes of a simulated cluster. It follows the procedures of the operations manual,
/// and judges nodes only by their readiness.
/// </summary>
internal sealed class Deployment(SimulatedCluster cluster)
{
    /// <summary>A DNS name that leads to the current nodes in turn, like a Kubernetes service.</summary>
    public const string ServiceName = "nodes.wetware.test";

    public const string ServiceAddress = $"/dns4/{ServiceName}/tcp/8822";

    private const int NodesMax = 64;

    private static readonly TimeSpan s_timeout = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan s_probeInterval = TimeSpan.FromMilliseconds(200);

    private Func<SimulatedHost, CancellationToken, Task>? _main;
    private ReadOnlyMemory<byte>? _backup;
    private int _started;
    private int _lookups;

    public List<SimulatedHost> Nodes { get; } = [];

    /// <summary>The options of the node that became ready last.</summary>
    public RuntimeOptions Options { get; private set; } = RuntimeOptions.Default;

    public WetwareClientOptions ClientOptions =>
        WetwareClientOptions.Default with
        {
            Namespace = Options.Namespace,
            Insecure = Options.Insecure,
            Secret = Options.Secret,
            IsIsolated = true,
        };

    public SimulatedHost? Leader =>
        Nodes
            .Where(static host => host is { Computer.Process.IsPaused: false, Node.Groups: [{ IsLeader: true }, ..] })
            .MaxBy(static host => host.Node!.Groups[0].Term.Value);

    public static string AddressOf(SimulatedHost host) => $"/ip4/{host.Address}/tcp/8822";

    /// <summary>The next answer for <see cref="ServiceName"/>.</summary>
    public Computer? ResolveService() => Nodes.Count == 0 ? null : Nodes[_lookups++ % Nodes.Count].Computer;

    /// <summary>Returns options of the same class, with the host's address, peers and data folder.</summary>
    public RuntimeOptions Configure(SimulatedHost host, RuntimeOptions options) =>
        options with
        {
            DataFolder = ContentFiles.DataFolder,
            Listen = [AddressOf(host)],
            Join = [.. Nodes.Where(other => other != host).Select(AddressOf)],
            IsIsolated = true,
            Secret = options.SecretFile is { } file ? ReadSecret(file) : options.Secret,
            SecretFile = null,
            Open = options.Open || options is { Secret: null, SecretFile: null, Authority: null, Allow: [] },
            FoundAfter = Nodes.Count == 1 ? TimeSpan.Zero : options.FoundAfter,
        };

    public Task StartAsync(int count, Func<SimulatedHost, CancellationToken, Task> main)
    {
        _main = _main is null ? main : throw new InvalidOperationException("the nodes have been started; ScaleAsync adds more");
        return ScaleAsync(count);
    }

    public async Task ScaleAsync(int count)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(count);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(count, NodesMax);
        while (Nodes.Count != count)
        {
            await (Nodes.Count < count ? AddAsync() : RetireAsync(Nodes[0], removes: !Options.LeaveOnStop)).ConfigureAwait(false);
        }

        await WhenReadyAsync().ConfigureAwait(false);
    }

    public async Task DeployAsync(Rollout rollout)
    {
        foreach (var host in Nodes.ToArray())
        {
            await WhenReadyAsync().ConfigureAwait(false);
            if (rollout == Rollout.Surge)
            {
                await AddAsync().ConfigureAwait(false);
                await RetireAsync(host, removes: Nodes.Count <= 3 && !Options.LeaveOnStop).ConfigureAwait(false);
                continue;
            }

            await host.StopAsync().ConfigureAwait(false);
            if (rollout == Rollout.Wipe)
            {
                host.Wipe();
            }

            host.Start();
        }

        await WhenReadyAsync().ConfigureAwait(false);
    }

    public async Task WhenReadyAsync()
    {
        var retry = new Retry(s_probeInterval) { Timeout = s_timeout };
        while ((await Task.WhenAll(Nodes.Select(ProbeAsync).ToArray()).ConfigureAwait(false)).OfType<string>().ToArray() is [_, ..] reasons)
        {
            if (!await retry.TryAgainAsync(CancellationToken.None).ConfigureAwait(false))
            {
                throw new HangException($"the nodes are not ready after {s_timeout}:\n{string.Join('\n', reasons)}");
            }
        }
    }

    public async Task<SimulatedHost> GetLeaderAsync()
    {
        var retry = new Retry(s_probeInterval) { Timeout = s_timeout };
        do
        {
            if (Leader is { } leader)
            {
                return leader;
            }
        } while (await retry.TryAgainAsync(CancellationToken.None).ConfigureAwait(false));

        throw new HangException($"no node leads after {s_timeout}");
    }

    public static async Task<byte[]> BackUpAsync(WetwareSession session)
    {
        using var backup = await session.OpenBackupAsync().ConfigureAwait(false);
        var bytes = new List<byte>();
        while (bytes.Count < backup.Bytes)
        {
            bytes.AddRange(await backup.ReadAsync(bytes.Count, 1 << 20).ConfigureAwait(false));
        }

        await backup.FinishAsync().ConfigureAwait(false);
        return [.. bytes];
    }

    public async Task<byte[]> BackUpAsync()
    {
        var client = await cluster.ConnectAsync().ConfigureAwait(false);
        await using (client.ConfigureAwait(false))
        {
            return await BackUpAsync(client.Session).ConfigureAwait(false);
        }
    }

    public async Task RestoreAsync(ReadOnlyMemory<byte> backup)
    {
        var hosts = Nodes.ToList();
        hosts.ForEach(static host => host.Kill());
        hosts.ForEach(static host => host.Wipe());
        Nodes.Clear();
        _backup = backup;
        foreach (var host in hosts)
        {
            Nodes.Add(host);
            host.Start();
            await WhenReadyAsync().ConfigureAwait(false);
        }
    }

    private Task AddAsync()
    {
        var main = _main ?? throw new InvalidOperationException("first call StartNodesAsync or StartCopiesAsync");
        var name = $"node{++_started}";
        Kernel.Current.Log.JoinedHosts.Add(name);
        Nodes.Add(cluster.StartHost(name, (host, stop) =>
            {
                RestoreIfAsked(host);
                return main(host, stop);
            }));
        Nodes[^1].IsNode = true;
        return WhenReadyAsync();
    }

    private void RestoreIfAsked(SimulatedHost host)
    {
        if (_backup is { } backup)
        {
            File.WriteAllBytes("backup", backup.Span);
            Restorer.Restore("backup", (WetwareOptions)Configure(host, Options as WetwareOptions ?? ForRestore(Options)));
            _backup = null;
        }
    }

    /// <summary>Reads a simulated host's file of a secret. If the test has written none, all nodes get one fixed secret.</summary>
    private static string ReadSecret(string file) => File.Exists(file) ? File.ReadAllText(file) : "a-secret-for-simulated-clusters-only";

    /// <summary>The settings of a lean node that an operator passes to <c>ww restore</c>.</summary>
    private static WetwareOptions ForRestore(RuntimeOptions lean) =>
        new()
        {
            Namespace = lean.Namespace,
            IdentityFile = lean.IdentityFile,
            KeyType = lean.KeyType,
            Crypto = lean.Crypto,
            Secret = lean.Secret,
            SecretFile = lean.SecretFile,
            Authority = lean.Authority,
            Allow = lean.Allow,
            BlobBytesMax = lean.BlobBytesMax,
        };

    private async Task RetireAsync(SimulatedHost host, bool removes)
    {
        await WhenReadyAsync().ConfigureAwait(false);
        if (removes)
        {
            // Wait and check again. A node that has just resumed reports ready before the leader has heard from it, and until then the
            // leader refuses to remove a member.
            await Task.Delay(s_probeInterval).ConfigureAwait(false);
            await WhenReadyAsync().ConfigureAwait(false);
        }

        Nodes.Remove(host);
        if (removes)
        {
            cluster.Log($"removes {host}");
            var member = host.Node!.Groups[0].Node;
            var client = await cluster.ConnectAsync().ConfigureAwait(false);
            await using (client.ConfigureAwait(false))
            {
                await client.Session.Members.RemoveAsync(member, s_timeout).ConfigureAwait(false);
            }
        }

        await host.StopAsync().ConfigureAwait(false);
    }

    /// <summary>Null if the node is ready, and otherwise why not.</summary>
    private async Task<string?> ProbeAsync(SimulatedHost host)
    {
        if (host.Node is not { } running || host.Computer.Process!.IsPaused)
        {
            return $"{host} is {(!host.IsRunning ? "down" : host.Node is null ? "starting" : "paused")}";
        }

        Options = running.Options;
        if (!Options.Listen.Contains(AddressOf(host)))
        {
            throw new InvalidOperationException(
                $"{host} does not listen at {AddressOf(host)}; call AddWetware(cluster.Configure), and keep its Listen"
            );
        }

        try
        {
            return await host.CallAsync(node =>
                    Task.FromResult(node.IsReady ? null : $"{host}: {string.Join("; ", node.Conditions.Select(static one => one.Message))}")
                )
                .WaitAsync(s_probeInterval)
                .ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is WetwareException or TimeoutException)
        {
            return $"{host} does not answer";
        }
    }
}
