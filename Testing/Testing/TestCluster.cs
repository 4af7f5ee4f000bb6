using System.Net;
using Microsoft.Extensions.Logging;
using Wetware.Client;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Fuzz.Processes;
using Wetware.Host;
using Wetware.Protocol.Queues;
using Wetware.Testing.Faults;

namespace Wetware.Testing;

/// <summary>
/// Real nodes in this process, on free loopback ports and in a temporary folder, for any test framework. Call its methods one at a time;
/// sessions are safe for concurrent use. Disposing it stops the nodes and removes their data.
/// </summary>
public sealed class TestCluster : IAsyncDisposable
{
    /// <summary>The most nodes of a test cluster. It equals the most voters that a Wetware cluster has.</summary>
    private const int NodesMax = 7;

    /// <summary>The longest wait for the cluster. It is generous, because hosts that run tests are often overloaded.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(1);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("wetware-test-");
    private readonly List<WetwareOptions> _options = [];
    private readonly SortedList<int, WetwareNode> _nodes = [];
    private readonly Dictionary<int, (int Port, IDisposable Reservation)> _ports = [];

    /// <summary>Lets several nodes start at once: it guards the changes of <see cref="_nodes"/> and <see cref="_ports"/>.</summary>
    private readonly Lock _lock = new();
    private readonly TestNetwork _network = new();
    private readonly Dictionary<int, LoopPause> _pauses = [];
    private readonly ILoggerFactory? _logs;
    private WetwareClient? _client;

    /// <summary>
    /// Creates a cluster without nodes, for a test that starts each node itself. Those nodes connect to each other directly, and not
    /// through the test network, so such a cluster has no kills, pauses or partitions. It has no <see cref="Session"/> either.
    /// </summary>
    internal TestCluster(WetwareOptions? common = null, ILoggerFactory? logs = null)
    {
        Common = common ?? WetwareOptions.Default;
        Nodes = _nodes.Values.AsReadOnly();
        _logs = logs;
    }

    /// <summary>The nodes, including the stopped ones. A restarted node takes the place of its predecessor.</summary>
    public IReadOnlyList<WetwareNode> Nodes { get; }

    /// <summary>The addresses for clients of the code under test.</summary>
    public IReadOnlyList<string> Addresses => [.. Nodes.Select(static node => node.Addresses[0].ToString())];

    /// <summary>The options for clients of the code under test. They contain the namespace, which differs for each cluster.</summary>
    public WetwareClientOptions ClientOptions { get; private set; } = WetwareClientOptions.Default with { Held = new(), IsIsolated = true };

    /// <summary>The session of a client of the cluster. It fails over to another node when the connected node stops.</summary>
    public WetwareSession Session => _client!.Session;

    /// <summary>The base of the options of the nodes that start next.</summary>
    internal WetwareOptions Common { get; set; }

    internal string Folder => _folder.FullName;

    /// <summary>The node with the given number; after a restart, its latest instance. Disposing the cluster stops that node.</summary>
    internal WetwareNode this[int node]
    {
        get
        {
            lock (_lock)
            {
                return _nodes[node];
            }
        }
        set
        {
            lock (_lock)
            {
                _nodes[node] = value;
            }
        }
    }

    private IEnumerable<WetwareNode> Running => Nodes.Where((node, index) => !node.Completion.IsCompleted && !_pauses.ContainsKey(index));

    /// <summary>
    /// Starts a cluster, and waits until all nodes and state machines are ready, and the cluster can survive the loss of any minority of
    /// its voters.
    /// </summary>
    /// <param name="nodes">From 1 to 7.</param>
    /// <param name="configure">Changes the options of the node with the given index.</param>
    /// <param name="logs">Receives the logs of all nodes.</param>
    /// <param name="cancellationToken">Cancels the start.</param>
    /// <exception cref="WetwareException">The cluster was not ready within a minute.</exception>
    public static async Task<TestCluster> StartAsync(
        int nodes = 1,
        Func<WetwareOptions, int, WetwareOptions>? configure = null,
        ILoggerFactory? logs = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(nodes);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(nodes, NodesMax);
        // Ports are reused, so only a unique namespace keeps the clusters of parallel tests apart.
        var cluster = new TestCluster(WetwareOptions.Default with { Namespace = $"test-{Guid.NewGuid():N}", KeepsDates = false }, logs);
        try
        {
            await cluster.FormAsync(nodes, configure ?? (static (options, _) => options), cancellationToken).ConfigureAwait(false);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>
    /// Waits until the cluster's first Raft group has a leader that is not paused and can reach a majority, and returns it.
    /// </summary>
    /// <exception cref="WetwareException">There was no such leader within a minute.</exception>
    public async Task<WetwareNode> GetLeaderAsync(CancellationToken cancellationToken = default)
    {
        WetwareNode? leader = null;
        await WaitAsync("a leader", () => (leader = Running.FirstOrDefault(Leads)) is not null, cancellationToken).ConfigureAwait(false);
        return leader!;

        bool Leads(WetwareNode node) =>
            node.Groups[0] is { IsLeader: true, IsReady: true } group
            && Running.Count(other => group.Voters.Contains(other.Groups[0].Node) && _network.IsOpen(IndexOf(node), IndexOf(other)))
                > group.Voters.Length / 2;
    }

    /// <summary>Stops a node if it runs, and starts it with its data and its address. It may still be catching up on return.</summary>
    /// <returns>The new node.</returns>
    public async Task<WetwareNode> RestartAsync(WetwareNode node, CancellationToken cancellationToken = default)
    {
        var index = IndexOf(node);
        Resume(index);
        await _nodes[index].StopAsync(cancellationToken).ConfigureAwait(false);
        _network.Revive(index);
        return this[index] = await StartNodeAsync(_options[index], cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Ends a node as a crash of its process does: its connections break, it does not announce its departure, and it transfers neither its
    /// leadership nor its votes. What it has written stays on its disk. <see cref="RestartAsync"/> brings it back.
    /// </summary>
    public async Task KillAsync(WetwareNode node)
    {
        var index = IndexOf(node);
        _network.Kill(index);
        Resume(index);
        await _nodes[index].StopAsync(new CancellationToken(canceled: true)).ConfigureAwait(false);
    }

    /// <summary>
    /// Freezes a node's consensus and its network until <see cref="Resume(WetwareNode)"/> or <see cref="Heal"/>, as a long pause of its
    /// process does. Its connections stay open and silent. A leader still believes that it leads when it continues.
    /// </summary>
    /// <exception cref="InvalidOperationException">The node has stopped.</exception>
    public async Task PauseAsync(WetwareNode node, CancellationToken cancellationToken = default)
    {
        var index = IndexOf(node);
        if (_nodes[index].Completion.IsCompleted)
        {
            throw new InvalidOperationException("the node has stopped");
        }

        if (!_pauses.TryGetValue(index, out var pause))
        {
            _pauses[index] = pause = new(_nodes[index]);
            _network.SetPaused(index, isPaused: true);
        }

        await pause.Held.WaitAsync(s_patience, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Lets a paused node continue. Does nothing if the node is not paused.</summary>
    public void Resume(WetwareNode node) => Resume(IndexOf(node));

    /// <summary>
    /// Cuts the links between these nodes and the others, in both directions and without an error, until <see cref="Heal"/> or the next
    /// partition. Clients still reach all nodes.
    /// </summary>
    public void Partition(params IEnumerable<WetwareNode> apart) => _network.Partition([.. apart.Select(IndexOf)]);

    /// <summary>Ends the partition, and resumes all paused nodes. Killed nodes stay down.</summary>
    public void Heal()
    {
        _network.Partition([]);
        Array.ForEach([.. _pauses.Keys], Resume);
    }

    /// <summary>
    /// Moves the replicated clock forward, so that delays, leases, retention and times to live end without waiting. The clock keeps running
    /// afterwards. A lease that someone holds is lost if the jump passes its end, and is renewed otherwise. Elections, gossip and timeouts
    /// stay in real time. The timers of state machines that became due have fired on return.
    /// </summary>
    /// <exception cref="WetwareException">The cluster has no quorum.</exception>
    public async Task AdvanceAsync(TimeSpan time, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(time, TimeSpan.Zero);
        var leader = await GetLeaderAsync(cancellationToken).ConfigureAwait(false);
        var clocks = await Task.WhenAll(Running.Select(static node => RaiseClockAsync(node, 0))).ConfigureAwait(false);
        var later = clocks.Max() + (ulong)Math.Ceiling(time.TotalMilliseconds);
        // The tick command below replicates the leader's clock. Raise the clock on all nodes, because the leader may change before then.
        await Task.WhenAll(Running.Select(node => RaiseClockAsync(node, later))).ConfigureAwait(false);
        foreach (var group in Running.SelectMany(static node => node.Groups).Select(static group => group.Group).ToHashSet())
        {
            try
            {
                await Session.Queues.Commands.ExecuteAsync(QueueCommand.Tick.In(group), cancellationToken).ConfigureAwait(false);
            }
            catch (WetwareException failure) when (failure.Reason == FailureReason.OutcomeUnknown)
            {
                // The jump has expired the client's command session (its state for deduplicating retries) during a change of the leader. A
                // second tick does no harm.
                await Session.Queues.Commands.ExecuteAsync(QueueCommand.Tick.In(group), cancellationToken).ConfigureAwait(false);
            }
        }

        foreach (var node in Running.Where(node => _network.IsOpen(IndexOf(leader), IndexOf(node))))
        {
            await ClusterMachines.FireTimersAsync(node, later, s_patience, cancellationToken).ConfigureAwait(false);
        }

        var holders = Running.Select(static node => node.Session.Queues.Commands.Held!).Append(ClientOptions.Held!);
        await Task.WhenAll(holders.Select(static held => held.RenewAsync())).WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Stops the nodes, and removes their data.</summary>
    public async ValueTask DisposeAsync()
    {
        Heal();
        if (Interlocked.Exchange(ref _client, null) is { } client)
        {
            await client.DisposeAsync().ConfigureAwait(false);
        }

        // No node remains that could take over, so a graceful stop would only wait.
        await Task.WhenAll(Nodes.Select(static node => node.StopAsync(new CancellationToken(canceled: true)))).ConfigureAwait(false);
        foreach (var (_, reservation) in _ports.Values)
        {
            reservation.Dispose();
        }

        if (Directory.Exists(_folder.FullName))
        {
            _folder.Delete(recursive: true);
        }
    }

    internal string Data(int node) => Path.Combine(Folder, $"{node}");

    internal string Address(int node) => $"/ip4/127.0.0.1/tcp/{Port(node)}";

    /// <summary>A node has the same folder and address at each start. Node 0 founds the cluster, and the others join it.</summary>
    internal WetwareOptions Options(int node) =>
        Common with
        {
            DataFolder = Data(node),
            IsIsolated = true,
            Listen = [Address(node)],
            FoundAfter = TimeSpan.Zero,
            Join = node == 0 ? [] : [Address(0)],
        };

    internal bool HasStarted(int node)
    {
        lock (_lock)
        {
            return _nodes.ContainsKey(node);
        }
    }

    /// <summary>
    /// Adds a running node under the next number. That number is the count of nodes, so the existing nodes must be numbered from 0 without
    /// gaps.
    /// </summary>
    internal void Add(WetwareNode node)
    {
        lock (_lock)
        {
            _nodes.Add(_nodes.Count, node);
        }
    }

    private static Task<ulong> RaiseClockAsync(WetwareNode node, ulong floor)
    {
        var (loop, group) = (node.Consensus.Loop, node.Consensus.Group);
        return loop.CallAsync(group.Id, () => loop.Groups.All.Max(one => one.ReadClock(loop.Now, floor)));
    }

    private int Port(int node)
    {
        lock (_lock)
        {
            if (!_ports.TryGetValue(node, out var reserved))
            {
                reserved.Reservation = Ports.Reserve(out reserved.Port);
                _ports.Add(node, reserved);
            }

            return reserved.Port;
        }
    }

    private int IndexOf(WetwareNode node)
    {
        // A fault would have no effect on a node that a test has started itself, because it does not use the test network.
        Invariant.Check(_options.Count == _nodes.Count);
        return Nodes.ToList().FindIndex(one => one.Peer == node.Peer) is >= 0 and var index
            ? index
            : throw new ArgumentException("the node is not part of this cluster", nameof(node));
    }

    private void Resume(int index)
    {
        if (_pauses.Remove(index, out var pause))
        {
            pause.Resume();
            _network.SetPaused(index, isPaused: false);
        }
    }

    private async Task<WetwareNode> StartNodeAsync(WetwareOptions options, CancellationToken cancellationToken)
    {
        var node = await WetwareNode.StartAsync(options, _logs, cancellationToken).ConfigureAwait(false);
        node.Session.Queues.Commands.Held = new();
        return node;
    }

    private async Task FormAsync(int count, Func<WetwareOptions, int, WetwareOptions> configure, CancellationToken cancellationToken)
    {
        for (var i = 0; i < count; i++)
        {
            // Register the port first: other nodes dial this node before its start returns.
            _network.Add(i, Port(i));
            var options = configure(Options(i) with { Join = Addresses }, i);
            options = options with { Network = _network.Of(i), IsIsolated = true };
            this[i] = await StartNodeAsync(options, cancellationToken).ConfigureAwait(false);
            foreach (var address in _nodes[i].Addresses.Select(Endpoints.ToEndPoint).OfType<IPEndPoint>())
            {
                _network.Add(i, address.Port);
            }

            _options.Add(options);
        }

        // With an even number of nodes, one may stay a learner.
        var voters = (_options.Count(static options => options.Votes) - 1) | 1;
        await WaitAsync($"{voters} voters", () => Nodes.All(IsSettled), cancellationToken).ConfigureAwait(false);
        if (voters > 1)
        {
            // Until the joint configuration ends, a quorum still needs the first node. So commit a command: it follows the entry that ends
            // the joint configuration.
            await _nodes[0].Session.Queues.Commands.ExecuteAsync(QueueCommand.Tick, cancellationToken).ConfigureAwait(false);
            foreach (var consensus in Nodes.Select(static node => node.Consensus))
            {
                await consensus.Loop.ReadAsync(consensus.Group.Id, s_patience, null).ConfigureAwait(false);
            }
        }

        await ClusterMachines.WaitUntilPlacedAsync(Nodes, s_patience, cancellationToken).ConfigureAwait(false);
        ClientOptions = ClientOptions with
        {
            Namespace = _options[0].Namespace,
            Secret = _options[0].Secret,
            SecretFile = _options[0].SecretFile,
            Insecure = _options[0].Insecure,
            Crypto = _options[0].Crypto,
            Network = _network.Of(TestNetwork.Outside),
        };
        _client = await WetwareClient.ConnectAsync(Addresses, ClientOptions, cancellationToken).ConfigureAwait(false);

        bool IsSettled(WetwareNode node) => node.Groups[0] is { IsReady: true } group && group.Voters.Length >= voters;
    }

    private async Task WaitAsync(string what, Func<bool> holds, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(s_patience);
        while (!limit.IsCancellationRequested && Running.Select(static node => node.GroupsChanged).ToArray() is [_, ..] changes)
        {
            if (holds())
            {
                return;
            }

            await ((Task)Task.WhenAny(changes)).WaitAsync(limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        cancellationToken.ThrowIfCancellationRequested();
        throw new WetwareException(FailureReason.TimedOut, $"waited in vain for {what}; {Running.Count()} of {_nodes.Count} nodes run");
    }
}
