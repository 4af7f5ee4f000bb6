using FsCheck;
using Microsoft.Extensions.Hosting;
using Wetware.Client;
using Wetware.Host;
using Wetware.Testing.Deterministic.Os;
using Wetware.Testing.Deterministic.Scenarios;

namespace Wetware.Testing;

/// <summary>The hosts and the network of one run of <see cref="ClusterSimulator"/>. The scenario runs on a host that never fails.</summary>
public sealed class SimulatedCluster
{
    private readonly Kernel _kernel;
    private readonly ItemSource _items;
    private readonly ClusterSimulatorOptions _options;
    private readonly List<SimulatedHost> _hosts = [];
    private readonly Deployment _deployment;
    private readonly Nemesis _nemesis;

    internal SimulatedCluster(Kernel kernel, ItemSource items, ulong seed, ClusterSimulatorOptions options)
    {
        _kernel = kernel;
        _items = items;
        _options = options;
        _deployment = new(this);
        kernel.Network.Aliases.Add(Deployment.ServiceName, _deployment.ResolveService);
        _nemesis = new(this, _deployment, kernel, options.TimeLimit);
        _hosts.Add(new(kernel, "test", options.LogLevel, null));
        Seed = seed;
    }

    /// <summary>The seed of this run. Derive random settings from it if they must stay the same while a failure is shrunk.</summary>
    public ulong Seed { get; }

    /// <summary>See <see cref="ClusterSimulatorOptions.Argument"/>.</summary>
    public string Argument => _options.Argument;

    /// <summary>The virtual time since the start.</summary>
    public TimeSpan Elapsed => _kernel.Now;

    /// <summary>The host of the scenario.</summary>
    public SimulatedHost Self => _hosts[0];

    /// <summary>
    /// The hosts of the cluster's nodes, including those that are down at the moment. Deployments change the list; this is a copy.
    /// </summary>
    public IReadOnlyList<SimulatedHost> Nodes => [.. _deployment.Nodes];

    /// <summary>The addresses of the nodes, for clients.</summary>
    public IReadOnlyList<string> Addresses => _deployment.Nodes.ConvertAll(Deployment.AddressOf);

    /// <summary>The typical one-way latency of a packet; 0.25 ms by default.</summary>
    public TimeSpan Latency
    {
        get => _kernel.Network.Latency;
        set => _kernel.Network.Latency = value >= TimeSpan.Zero ? value : throw new ArgumentOutOfRangeException(nameof(value));
    }

    /// <summary>A text that is returned to the parent process with the run's result.</summary>
    internal string Output { get; set; } = "";

    internal IReadOnlyList<SimulatedHost> Hosts => _hosts;

    internal IReadOnlyList<InjectedFault> Faults => _nemesis.Injected;

    /// <inheritdoc cref="Nemesis.Exposure"/>
    internal Dictionary<string, bool> Exposure => _nemesis.Exposure;

    internal IEnumerable<SimulatedHost> HostsWithoutFault =>
        _hosts.Skip(1).Where(host => _nemesis.HasRun && !host.IsSpared && !_nemesis.Injected.Exists(fault => fault.Host == host.Name));

    /// <summary>Adds a line to the merged log, which collects the log lines of all hosts.</summary>
    public void Log(string text) => _kernel.Write(OsProcess.Current.Computer.Name, text ?? "", isOfApplication: true);

    /// <summary>Generates calls or other inputs. While a failure shrinks, the list has fewer and simpler items, or none.</summary>
    public IReadOnlyList<T> Generate<T>(Arbitrary<T> items, int count)
    {
        ArgumentNullException.ThrowIfNull(items);
        ArgumentOutOfRangeException.ThrowIfNegative(count);
        return _items.Generate(items, count);
    }

    /// <summary>Starts any program on a new host, such as a worker with a client, or a mock of a web service.</summary>
    /// <param name="name">The name of the host.</param>
    /// <param name="main">The program. Its token is cancelled by <see cref="SimulatedHost.StopAsync"/>.</param>
    public SimulatedHost StartHost(string name, Func<SimulatedHost, CancellationToken, Task> main)
    {
        ArgumentNullException.ThrowIfNull(main);
        if (
            Uri.CheckHostName(name) != UriHostNameType.Dns
            || _hosts.Exists(other => other.Name.Equals(name, StringComparison.OrdinalIgnoreCase))
        )
        {
            throw new ArgumentException($"'{name}' is taken, or is no DNS name", nameof(name));
        }

        var host = new SimulatedHost(_kernel, name, _options.LogLevel, main) { WantsFaults = _options.Strict };
        _hosts.Add(host);
        host.Start();
        return host;
    }

    /// <summary>
    /// Runs the <c>Main</c> of an application on a new host, with the application's own name, settings and content files. A web application
    /// without an address of its own listens at <c>http://NAME/</c>, where NAME is the name of the host.
    /// </summary>
    /// <typeparam name="TProgram">Any type of the application, usually <c>Program</c>.</typeparam>
    /// <param name="name">The name of the host.</param>
    /// <param name="configure">Replaces services or settings at each start, when the application builds its host.</param>
    public SimulatedHost StartProgram<TProgram>(string name, Action<IHostBuilder>? configure = null)
    {
        var program = new EntryPoint(typeof(TProgram).Assembly, configure);
        return StartHost(name, (host, stop) => program.RunAsync(host, place: null, stop));
    }

    /// <summary>
    /// Runs copies of an application that calls <c>AddWetware</c>, as <see cref="StartProgram"/> does, and waits until all are ready. The
    /// simulator sets the address, the peers and the data folder of each node.
    /// </summary>
    /// <typeparam name="TProgram">Any type of the application, usually <c>Program</c>.</typeparam>
    /// <param name="count">The number of copies.</param>
    /// <param name="configure">Replaces services or settings at each start, when the application builds its host.</param>
    public Task StartCopiesOfAsync<TProgram>(int count, Action<IHostBuilder>? configure = null)
    {
        var program = new EntryPoint(typeof(TProgram).Assembly, configure);
        return _deployment.StartAsync(count, (host, stop) => program.RunAsync(host, options => _deployment.Configure(host, options), stop));
    }

    /// <summary>Starts a cluster of nodes, each on its own host, and waits until all are ready.</summary>
    /// <param name="count">The number of nodes.</param>
    /// <param name="application">Your code, which runs in the process of each node, each time that node has started.</param>
    /// <param name="configure">Changes the options, at each start.</param>
    public Task StartNodesAsync(
        int count,
        Func<WetwareNode, CancellationToken, Task>? application = null,
        Func<WetwareOptions, WetwareOptions>? configure = null
    ) =>
        _deployment.StartAsync(count, (host, stop) =>
            NodePrograms.RunNodeAsync(
                host,
                configure?.Invoke(Configure(WetwareOptions.Default)) ?? Configure(WetwareOptions.Default),
                application,
                stop
            )
        );

    /// <summary>Starts copies of an application that embeds a node, each on its own host, and waits until all are ready.</summary>
    /// <param name="count">The number of copies.</param>
    /// <param name="build">Builds the application at each start, with <c>AddWetware(cluster.Configure)</c>.</param>
    public Task StartCopiesAsync(int count, Func<SimulatedHost, IHost> build)
    {
        ArgumentNullException.ThrowIfNull(build);
        return _deployment.StartAsync(count, (host, stop) => NodePrograms.RunHostAsync(host, build(host), stop));
    }

    /// <summary>Sets the address, the peers and the data folder for the node of the calling host.</summary>
    public WetwareOptions Configure(WetwareOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        return (WetwareOptions)_deployment.Configure(_hosts.Find(static host => host.Computer == OsProcess.Current.Computer)!, options);
    }

    /// <summary>
    /// Connects a client from the calling host to the nodes. Besides <see cref="Addresses"/>, the client gets a DNS name that follows
    /// deployments, so it finds the cluster even after all nodes that it knows have been replaced.
    /// </summary>
    public Task<WetwareClient> ConnectAsync(WetwareClientOptions? options = null) =>
        WetwareClient.ConnectAsync(
            [.. Addresses, Deployment.ServiceAddress],
            (options ?? _deployment.ClientOptions) with
            {
                IsIsolated = true,
            }
        );

    /// <summary>Waits until all nodes are ready. The run fails with the nodes' health conditions if that takes three minutes.</summary>
    public Task WhenReadyAsync() => _deployment.WhenReadyAsync();

    /// <summary>Waits until the cluster's first Raft group (group 1) has a leader that is not paused, and returns its host.</summary>
    public Task<SimulatedHost> GetLeaderAsync() => _deployment.GetLeaderAsync();

    /// <summary>Drops all packets in one direction until <see cref="Heal"/>.</summary>
    public void Cut(SimulatedHost from, SimulatedHost to)
    {
        ArgumentNullException.ThrowIfNull(from);
        ArgumentNullException.ThrowIfNull(to);
        _kernel.Write("*", $"{from} cannot send to {to}");
        _kernel.Network.Cuts.Add((from.Computer, to.Computer));
    }

    /// <summary>
    /// Separates these hosts from the other nodes until <see cref="Heal"/>. Hosts without a node, such as clients, still reach all hosts,
    /// unless they are among the given ones.
    /// </summary>
    public void Partition(params IReadOnlyCollection<SimulatedHost> apart)
    {
        foreach (var (one, other) in apart.SelectMany(_ => Nodes.Except(apart), ValueTuple.Create))
        {
            Cut(one, other);
            Cut(other, one);
        }
    }

    /// <summary>Restores all links, and resumes paused hosts. Killed hosts stay down.</summary>
    public void Heal()
    {
        _kernel.Write("*", "all links work");
        _kernel.Network.Cuts.Clear();
        _hosts.ForEach(static host => host.Resume());
    }

    /// <summary>
    /// Adds a step of your own that <see cref="InjectFaultsAsync"/> can draw, such as splitting a group or deploying a new version. Steps
    /// run one at a time.
    /// </summary>
    public void AddStep(string name, Func<Task> step)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        ArgumentNullException.ThrowIfNull(step);
        _nemesis.OwnSteps.Add((name, step));
    }

    /// <summary>
    /// Generates faults, about one every three seconds, and applies them to all hosts that are not <see cref="SimulatedHost.IsSpared"/>.
    /// Returns when all faults have ended and the nodes are ready.
    /// </summary>
    /// <param name="duration">The time in which faults begin.</param>
    /// <param name="kinds">The kinds of faults to choose from.</param>
    public Task InjectFaultsAsync(TimeSpan duration, SimulatedFaults kinds = SimulatedFaults.Infrastructure)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(duration, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(duration, _options.TimeLimit);
        return _nemesis.RunAsync(duration, kinds);
    }

    /// <summary>Replaces the nodes in turn. For a new version, first change a variable that your application reads at its start.</summary>
    public Task DeployAsync(Rollout rollout = Rollout.Restart) => _deployment.DeployAsync(rollout);

    /// <summary>
    /// Changes the number of nodes to the given count. It starts new nodes, or removes and stops the oldest, one at a time.
    /// </summary>
    public Task ScaleAsync(int count) => _deployment.ScaleAsync(count);

    /// <summary>Takes a backup through a client.</summary>
    public Task<byte[]> BackUpAsync() => _deployment.BackUpAsync();

    /// <summary>Kills and wipes all nodes, restores the backup on the first, and lets the others join it.</summary>
    public Task RestoreAsync(ReadOnlyMemory<byte> backup) => _deployment.RestoreAsync(backup);
}
