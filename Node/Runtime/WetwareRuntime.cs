using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Client;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Host.Health;
using Wetware.Host.Startup;
using Wetware.Host.Startup.Layers;
using Wetware.Protocol.Health;
using Wetware.Protocol.Machines;

namespace Wetware.Host;

/// <summary>
/// A peer of a Wetware cluster, running in this process. Start it, use its <see cref="Session"/>, stop it. Safe for concurrent use. When
/// the node cannot continue, it stops and <see cref="Completion"/> fails.
/// </summary>
/// <remarks>
/// It has membership, queues, keys, locks, blobs and state machines, and the <see cref="RuntimeOptions.Modules"/> of its options.
/// In a .NET generic host, this object exists before the host starts the node, and stays valid when the node restarts. Before the start,
/// its asynchronous members wait, and the properties that describe the node, such as <c>Peer</c>, throw
/// <see cref="InvalidOperationException"/>.
/// </remarks>
public class WetwareRuntime : IAsyncDisposable
{
    private readonly NodeSupervisor _supervisor;

    internal WetwareRuntime(NodeSupervisor supervisor)
    {
        _supervisor = supervisor;
        Session = new WetwareSession(supervisor.Session);
    }

    /// <summary>The id of this peer. It stays the same over restarts with the same data folder.</summary>
    public PeerId Peer => _supervisor.Run.Peer;

    /// <summary>The id of this run of the node. Each start has a new one.</summary>
    public ServerId Server => _supervisor.Run.Server;

    /// <summary>The addresses where this node can be dialed.</summary>
    public IReadOnlyList<Multiaddr> Addresses => _supervisor.Run.Addresses;

    /// <summary>
    /// The capabilities of this node, for the application that embeds it. When the node stops, calls in progress fail at once, and later
    /// ones throw <see cref="ObjectDisposedException"/>.
    /// </summary>
    public WetwareSession Session { get; }

    /// <summary>
    /// Completes when the node has stopped. Fails if the node stopped by itself. The exception is a <see cref="RestartException"/> if a new
    /// node can start at once with the same options.
    /// </summary>
    public Task Completion => _supervisor.Completion;

    /// <summary>The status of Raft group 1, which every member replicates, and of the others in which this node votes.</summary>
    public IReadOnlyList<Protocol.GroupStatus> Groups => _supervisor.Run.Groups;

    /// <summary>
    /// Completes when <see cref="Groups"/> changes. To miss no change, read this property first, then the groups, then await, and repeat.
    /// </summary>
    public Task GroupsChanged => _supervisor.OrNextRun(static run => run.Consensus.Loop.Groups.Changed);

    /// <summary>
    /// Completes when the routing table changes: the running nodes that this node knows by gossip. Use it like <see cref="GroupsChanged"/>.
    /// </summary>
    public Task MembersChanged => _supervisor.OrNextRun(static run => run.MembersChanged);

    /// <summary>Checks the bearer tokens of requests to an application's own HTTP API.</summary>
    public BearerTokens Tokens => new(_supervisor);

    /// <summary>What is wrong with this node now, or worth knowing. Reading it never waits, and works before the start too.</summary>
    public IReadOnlyList<HealthCondition> Conditions => CheckHealth().Conditions;

    /// <summary>
    /// Whether a rollout may go on to stop the next instance of the application, as the health check "wetware" says: this node has caught
    /// up, has all replicas and votes that are planned for it, and its state machines run.
    /// </summary>
    public bool IsReady => CheckHealth().IsReady;

    /// <summary>The hooks of the application, which outlast the runs of the node.</summary>
    internal SessionOwner Owner => _supervisor.Session.Owner;

    /// <summary>The consensus of the current run.</summary>
    internal ConsensusLayer Consensus => _supervisor.Run.Consensus;

    /// <inheritdoc cref="NodeSupervisor.Running"/>
    internal NodeRun? Running => _supervisor.Running;

    /// <summary>The options of the node.</summary>
    internal RuntimeOptions Options => _supervisor.Run.Options;

    /// <summary>
    /// Starts a node. When this method returns, the node listens and has recovered its log. It may still be joining the cluster.
    /// </summary>
    /// <param name="options">The options of the node.</param>
    /// <param name="logs">Creates the node's logger; null turns logging off.</param>
    /// <param name="cancellationToken">Cancels the start.</param>
    /// <exception cref="WetwareOptionsException">
    /// An option cannot work, other hosts could join unchecked, or a security option of the last start is missing.
    /// </exception>
    /// <exception cref="StorageException">The data folder cannot be used, or has lost its log and no member is found.</exception>
    /// <exception cref="WetwareException">An address is in use, or none of the configured peers answered at the first start.</exception>
    public static Task<WetwareRuntime> StartAsync(
        RuntimeOptions options,
        ILoggerFactory? logs = null,
        CancellationToken cancellationToken = default
    ) => CreateAndStartAsync(static supervisor => new WetwareRuntime(supervisor), options, logs, cancellationToken);

    /// <summary>
    /// Returns when this node's replica of each group in <c>Groups</c> knows its leader, and has applied everything that the leader had
    /// when the replica first heard from it. Until then, commands wait, and queries may find no majority. A rollout must wait for
    /// <see cref="IsReady"/> instead.
    /// </summary>
    /// <exception cref="ObjectDisposedException">The node has stopped.</exception>
    public async Task WhenReadyAsync(CancellationToken cancellationToken = default)
    {
        while (true)
        {
            var changed = GroupsChanged;
            if (Completion.IsCompleted)
            {
                throw new ObjectDisposedException(null, _supervisor.Session.Reason);
            }

            if (
                _supervisor.Running is { Layers.Replication.First.Replica.AwaitsRaise: false } run
                && run.Groups.All(static group => group.IsReady)
            )
            {
                await run.ReadCertificatesAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
                return;
            }

            _supervisor.Session.Owner.OnWait?.Invoke();
            await Task.WhenAny(changed, Completion).WaitAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Reads this node's replica of a state machine, without serialization. The read is linearizable: it sees every command that was
    /// acknowledged before it began.
    /// </summary>
    /// <param name="name">A machine that this node has registered.</param>
    /// <param name="read">
    /// Runs on the thread of the machine, between two commands. It must be quick and change nothing. It must return a copy or an immutable
    /// value, because commands continue afterwards. Its exception fails only this call.
    /// </param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="WetwareException">
    /// The machine is not registered, is not a <c>TMachine</c>, or its replica cannot answer for a minute.
    /// </exception>
    public Task<TResult> ReadMachineAsync<TMachine, TResult>(
        string name,
        Func<TMachine, TResult> read,
        CancellationToken cancellationToken = default
    )
        where TMachine : IReplicatedMachine
    {
        ArgumentNullException.ThrowIfNull(name);
        ArgumentNullException.ThrowIfNull(read);
        return LocalReads.ReadAsync(_supervisor, name, read, isStale: false, cancellationToken);
    }

    /// <summary>Like <see cref="ReadMachineAsync"/>, without a quorum. The replica may be behind.</summary>
    /// <inheritdoc cref="ReadMachineAsync"/>
    public Task<TResult> ReadMachineStaleAsync<TMachine, TResult>(
        string name,
        Func<TMachine, TResult> read,
        CancellationToken cancellationToken = default
    )
        where TMachine : IReplicatedMachine
    {
        ArgumentNullException.ThrowIfNull(name);
        ArgumentNullException.ThrowIfNull(read);
        return LocalReads.ReadAsync(_supervisor, name, read, isStale: true, cancellationToken);
    }

    /// <summary>
    /// Reads the policy file and the certificate of this node again within a second, even if the files seem unchanged. An invalid file is
    /// logged, and its last valid content stays in use. <c>ww start</c> calls it on SIGHUP.
    /// </summary>
    public void Reload() => _supervisor.Running?.Reload();

    /// <summary>
    /// Signs a bearer token for the HTTP ports of the cluster, with all rights of this node. Keep it as secret as a password.
    /// </summary>
    /// <param name="validFor">The time until it expires.</param>
    /// <exception cref="InvalidOperationException">The node has not started.</exception>
    public string CreateHttpToken(TimeSpan validFor)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(validFor, TimeSpan.Zero);
        using var key = _supervisor.Run.Layers.Access.Key.Copy();
        return Sessions.LoginToken.Sign(key, Options.Namespace, Options.Time.GetUtcNow() + validFor);
    }

    /// <summary>Stops gracefully: hands its Raft votes to other members, waits for work in progress, and closes the log.</summary>
    /// <param name="cancellationToken">Ends the graceful phase early.</param>
    public Task StopAsync(CancellationToken cancellationToken = default) => _supervisor.StopAsync(cancellationToken);

    /// <summary>Stops the node.</summary>
    public async ValueTask DisposeAsync()
    {
        await StopAsync(CancellationToken.None).ConfigureAwait(false);
        GC.SuppressFinalize(this);
    }

    internal HealthReport CheckHealth() =>
        Running?.Layers.Groups.Readiness.Check() ?? new([new(ConditionKind.NotRunning, default, _supervisor.Session.Reason)]);

    /// <inheritdoc cref="ServiceLayer.LogInAsync"/>
    internal Task<(HeldSession Session, Sessions.SessionRights Rights)> LogInAsync(PeerId account, ReadOnlyMemory<byte> certificate) =>
        _supervisor.Run.Services.LogInAsync(account, certificate);

    private protected static async Task<TNode> CreateAndStartAsync<TNode>(
        Func<NodeSupervisor, TNode> create,
        RuntimeOptions options,
        ILoggerFactory? logs,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(options);
        var supervisor = new NodeSupervisor(isHosted: false, (logs ?? NullLoggerFactory.Instance).CreateLogger("Wetware"));
        var node = create(supervisor);
        await supervisor.StartAsync(options, cancellationToken).ConfigureAwait(false);
        return node;
    }
}
