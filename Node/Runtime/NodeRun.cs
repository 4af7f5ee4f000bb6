using System.Diagnostics;
using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Wetware.Client;
using Wetware.Client.Identity;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Core.Multiformats;
using Wetware.Core.Threading;
using Wetware.Host.Admission;
using Wetware.Host.Founding;
using Wetware.Host.Loops;
using Wetware.Host.Net;
using Wetware.Host.Repair;
using Wetware.Host.Services.Digests;
using Wetware.Host.Services.Members;
using Wetware.Host.Storage;
using Wetware.Protocol.Health;
using Wetware.Raft.Log;

namespace Wetware.Host;

/// <summary>One run of a node, from a start to the next stop. Safe for concurrent use.</summary>
/// <remarks>
/// The node owns its data folder, its key, its connections to peers, and three stacks. They start in this order, because each uses those
/// before it, and stop in reverse: membership (listeners, gossip, search for peers), consensus (log, Raft groups, queue machine), services
/// (sessions, programs, crawls). The node accepts connections after all three have started.
/// </remarks>
internal sealed class NodeRun : IAsyncDisposable
{
    /// <summary>The interval at which a failed disk is tried.</summary>
    private static readonly TimeSpan s_diskPause = TimeSpan.FromSeconds(5);

    private readonly RuntimeOptions _options;
    private readonly SessionSwitch _session;
    private readonly ILogger _logger;
    private readonly DataFolder _folder;
    private readonly FolderHistory _history;
    private readonly SecurityGuard _guard;
    private readonly CertificateWatch _certificate;
    private readonly PeerKey _key;
    private readonly bool _hasNewKey;
    private readonly ClusterAdmission _admission;
    private readonly PolicyWatch _policy;
    private readonly IConnectionSecurity _security;
    private readonly PeerMemory _peerMemory;
    private readonly Heap _heap;
    private readonly Dialer _dialer;
    private readonly PeerPool _pool;
    private readonly MembershipStack _membership;
    private readonly ServiceStack _services;
    private readonly JobSupervisor _jobs;
    private readonly List<Task> _tasks = [];
    private readonly CancellationTokenSource _stop = new();
    private readonly TaskCompletionSource _completion = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private ConsensusStack? _consensus;
    private IDisposable? _readings;
    private int _isStopping;
    private bool _isHosted;

    // Null until the start has succeeded.
    private volatile Services.Groups.VoteHandover? _handover;

    // A fault that has ended consensus for good, and left the process up for an operator.
    private volatile Exception? _fatalAtStop;

    private NodeRun(RuntimeOptions options, SessionSwitch session, DataFolder folder, PeerKey key, bool hasNewKey, ILogger logger)
    {
        _hasNewKey = hasNewKey;
        _options = options;
        _session = session;
        _logger = logger;
        _jobs = new JobSupervisor(logger);
        _folder = folder;
        _key = key;
        (_peerMemory, _heap) = (new PeerMemory(options.Budget), new Heap(options.TrimHeap));
        _history = FolderHistory.Open(folder);
        _guard = new SecurityGuard(options, folder, _history, key, logger);
        _certificate = new CertificateWatch(
            options.IdentityFile ?? folder.IdentityFile,
            key,
            options.Namespace,
            TimeProvider.System,
            logger
        );
        _admission = new ClusterAdmission(key.Peer, options, TimeProvider.System);
        foreach (var statement in folder.LoadRevocations())
        {
            _admission.Authorities.Accept(statement);
        }

        _security = Dialer.NewSecurity(key, options.Namespace, options.Insecure, _admission);
        _dialer = new Dialer(key, options.Namespace, _security, options.DialTimeout)
        {
            IsPeer = true,
            Network = options.Network,
            NewQuota = _peerMemory.NewLink,
            Gate = new(options.Release),
        };
        _pool = new PeerPool(_dialer, logger);
        _membership = new MembershipStack(options, folder, key, _admission, _jobs, logger);
        _policy = new PolicyWatch(options, folder, _admission.Rules, logger);
        _services = new ServiceStack(options, _admission, _policy, _jobs, _peerMemory, _heap, logger);
        Server = ServerId.Create(TimeProvider.System.GetUtcNow(), BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong))));
    }

    public RuntimeOptions Options => _options;

    public PeerId Peer => _key.Peer;

    public ServerId Server { get; }

    public IReadOnlyList<Multiaddr> Addresses => _membership.Addresses;

    public ServiceStack Services => _services;

    /// <inheritdoc cref="WetwareRuntime.Completion"/>
    public Task Completion => _completion.Task;

    public IReadOnlyList<Protocol.GroupStatus> Groups => [.. Consensus.Loop.Status];

    public Task MembersChanged => _membership.Gossip.Table.Changed;

    /// <summary>The consensus. Available after the start.</summary>
    public ConsensusStack Consensus
    {
        get
        {
            Invariant.Check(_consensus is not null);
            return _consensus;
        }
    }

    /// <summary>Starts a run; see <see cref="WetwareRuntime.StartAsync"/>.</summary>
    /// <param name="options">The options of the node, which are valid.</param>
    /// <param name="session">The application's session. The run attaches to it while it serves calls.</param>
    /// <param name="isHosted">See <see cref="NodeSupervisor"/>.</param>
    /// <param name="logger">The logger of the node.</param>
    /// <param name="cancellationToken">Cancels the start.</param>
    public static async Task<NodeRun> StartAsync(
        RuntimeOptions options,
        SessionSwitch session,
        bool isHosted,
        ILogger logger,
        CancellationToken cancellationToken
    )
    {
        // From here on, the node's own work is not part of the caller's trace.
        Activity.Current = null;
        options.MigrateFolder(logger, cancellationToken);
        var folder = DataFolder.Open(options.DataFolder);
        NodeRun? node = null;
        try
        {
            TellClosed(logger, folder);
            var identity = options.IdentityFile ?? folder.IdentityFile;
            var hasNewKey = !File.Exists(identity);
            var key = IdentityFile.LoadOrCreate(identity, options.KeyType, options.Crypto);
            node = new NodeRun(options, session, folder, key, hasNewKey, logger);
            await node.RunAsync(isHosted, cancellationToken).ConfigureAwait(false);
            return node;
        }
        catch (Exception failure)
        {
            if (failure is not OperationCanceledException)
            {
                // A cancelled start may have announced the node already, so its identity must stay. A failed one has not.
                folder.ForgetNew();
            }

            if (node is null)
            {
                folder.Dispose();
            }
            else
            {
                await node.DisposeAsync().ConfigureAwait(false);
            }

            throw;
        }
    }

    public void Reload()
    {
        _policy.Reload();
        _certificate.Reload();
    }

    /// <summary>Starts the handover of votes, so that it runs while the application drains.</summary>
    public void AnnounceStop() => _handover?.Begin();

    public Task StopAsync(CancellationToken cancellationToken = default) => StopAsync(_fatalAtStop, cancellationToken);

    public async ValueTask DisposeAsync() => await StopAsync(CancellationToken.None).ConfigureAwait(false);

    private static void TellClosed(ILogger logger, DataFolder folder)
    {
        var (count, failure) = folder.Close();
        if (failure is not null)
        {
            Log.FolderStaysOpen(logger, folder.FullPath, failure);
        }
        else if (count > 0)
        {
            Log.FolderClosed(logger, folder.FullPath, count);
        }
    }

    private async Task RunAsync(bool isHosted, CancellationToken cancellationToken)
    {
        if (_options.Insecure)
        {
            Log.PlainText(_logger);
        }

        if (Exposure.Find(_options) is { } address)
        {
            Admission.Log.Open(_logger, address);
        }

        if (!_hasNewKey)
        {
            await _membership.RequireNoTwinAsync(_pool, cancellationToken).ConfigureAwait(false);
        }

        _membership.Listen();
        var relays = new Wetware.Host.Services.Relays.ReservationKeeper(Peer, _membership.Bound, _pool, _options.DialTimeout, _logger);
        Supervise("relay reservations", relays.RunAsync(Addresses, _stop.Token));
        _membership.Start(_key, Server, _pool);
        var repair = new StateRepair(_folder.LogFolder, Peer, _options.Namespace, _pool, _membership.Find, _logger);
        var acceptor = new ConnectionAcceptor(_membership.Listeners, _security, repair, _peerMemory, _heap, _logger, _stop.Token);
        var replacement = new LogReplacement(_options, _folder, Peer, _membership, _pool, _logger);
        _consensus = await replacement
            .StartAsync(() => repair.StartAsync(() => StartConsensus(repair), cancellationToken), cancellationToken)
            .ConfigureAwait(false);
        if (Exposure.FindPublic(_options) is { } open)
        {
            HealthCondition[] exposure =
            [
                new(ConditionKind.OpenAccess, default, Exposure.Describe(open)) { Replica = _consensus.Self.Node },
            ];
            _consensus.Health.Add(() => exposure);
        }

        _services.Open(_key, Server, _consensus, _membership, _pool);
        var damage = WatchDamage(_consensus, repair);
        await _guard.CompleteAsync(_consensus.IsFresh ? null : _services.Security).ConfigureAwait(false);
        Log.Started(_logger, NodeName.Of(Peer), Peer.ToString(), Server.ToString(), _folder.FullPath);
        var servers = acceptor.Servers;
        Supervise("connections", acceptor.RunAsync(_services.NewTerminal, _consensus.Group.Directory));
        Supervise("memory alarms", _consensus.Queues.Memory.WatchAsync(_logger, _stop.Token));
        Supervise("admission", WatchAdmission(servers).RunAsync(_stop.Token));
        Supervise("the heap", _heap.WatchAsync(_stop.Token));
        _readings = Gauges.Add(Readings(_consensus, servers));
        var entry = new ClusterEntry(_options, _consensus, _membership, _folder, _history, _guard, _dialer, _pool, _services.Copy, _logger)
        {
            JoinsInBackground = isHosted,
        };
        _tasks.AddRange(await entry.StartAsync(_stop.Token, cancellationToken).ConfigureAwait(false));
        Supervise("addresses", _membership.FollowAsync(_stop.Token));
        _isHosted = isHosted;
        _handover = _services.Handover;
        _session.Owner.IsRecovering = false;
        _session.Attach(_services.OwnSession(_session.Current.Incarnation));
        _services.Modules.Start(new WetwareSession(_services.OwnSession(_session.Current.Incarnation)));
        Task[] ends =
        [
            WatchDiskAsync(_consensus.Loop.Ended, isHosted),
            _consensus.Links.Refused,
            _guard.Refused,
            new DigestMonitor(_consensus.Loop, _services.Digests, _options.Release, _logger).RunAsync(
                replacement.Marker,
                () => replacement.HasRoom,
                _stop.Token
            ),
            damage.Ended,
            repair.RestartAsync(_consensus.Group, _stop.Token),
            _membership.Gossip.Ended,
            _membership.Gossip.Yielded,
        ];
        Array.ForEach(ends, end => _ = WatchAsync(end));
    }

    private void Supervise(string name, Task job) => _tasks.Add(_jobs.WatchAsync(name, job, _stop.Token));

    /// <summary>Starts the scrubber, and the repair of the damage that it or any other reader finds.</summary>
    private DamageRepair WatchDamage(ConsensusStack consensus, StateRepair atStart)
    {
        var (loop, log, router) = (consensus.Loop, consensus.StoredLog, _services.Router);
        var repair = new DamageRepair(loop, log, consensus.Backups, consensus.Queues, router, _logger)
        {
            StaysSuspect = atStart.Condition is not null,
        };
        consensus.Health.Add(() => [atStart.Condition is { } damage ? damage with { Replica = consensus.Self.Node } : repair.Condition]);
        var scrubber = new Scrubber(loop, log, router, _services.FindBlocks, repair, _logger)
        {
            BytesPerSecond = _options.ScrubBytesPerSecond,
            Folder = _folder.FullPath,
            Level = consensus.Folder,
            HasKeyInFolder = _options.IdentityFile is null,
        };
        Supervise("damaged entries", repair.RunAsync(_stop.Token));
        Supervise("checksums", scrubber.RunAsync(_options.ScrubInterval, _stop.Token));
        return repair;
    }

    private ConsensusStack StartConsensus(StateRepair repair)
    {
        var hosts = new GossipedHosts(_membership.Gossip.Table);
        return ConsensusStack.Start(
            _options,
            _folder,
            Peer,
            Addresses,
            Server,
            _pool,
            _membership.Find,
            hosts.ZoneOf,
            repair,
            _heap,
            _jobs,
            _logger
        );
    }

    private NodeReadings Readings(ConsensusStack consensus, ConnectionServer[] servers) =>
        new(
            Peer,
            () => _membership.Gossip.Table.Snapshot.Count,
            () => servers.Sum(static server => server.Open),
            () => _peerMemory.All.Bytes,
            _services.Modules.Instances,
            () => Groups,
            _services.Readiness.Check,
            _services.Queues,
            () => consensus.Queues.Machines.Sum(static machine => machine.Keys)
        );

    private AdmissionWatch WatchAdmission(ConnectionServer[] servers) =>
        new(
            _admission,
            _services.Revocations,
            _policy,
            _services.Policies,
            _folder.SaveRevocations,
            admission => Close(servers, admission),
            _certificate,
            _logger
        );

    /// <summary>Closes the connections of the peers that an admission refuses.</summary>
    private void Close(ConnectionServer[] servers, IAdmission admission)
    {
        _pool.CloseRefused(admission);
        foreach (var server in servers)
        {
            server.CloseRefused(admission);
        }
    }

    /// <summary>
    /// If the log's disk fails or is full, the stored data cannot be relied on. Consensus then ends on this node, and the other nodes
    /// continue. Gossip, calls and programs continue on this node too, until the disk works again.
    /// </summary>
    /// <exception cref="RestartException">The disk works again, and only a new start can read the log.</exception>
    private async Task WatchDiskAsync(Task loop, bool isHosted)
    {
        try
        {
            await loop.ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is LogFailedException or DiskFullException or IOException or UnauthorizedAccessException)
        {
            if (failure.InnerException is LogRemovedException)
            {
                // A start could succeed with what is left, and hide the loss. An operator must decide.
                Log.ConsensusEnded(_logger, failure.Message, "put the files back if you can, and restart the node");
                _fatalAtStop = isHosted ? failure : null;
                return;
            }

            Log.ConsensusEnded(_logger, failure.Message, "repair the disk, then the node restarts by itself");
            _session.Owner.IsRecovering = isHosted;
            var retry = new Retry(s_diskPause);
            do
            {
                await retry.DelayAsync(_stop.Token).ConfigureAwait(false);
            } while (!_folder.CanWrite(needsRoom: failure is DiskFullException));
            throw new RestartException($"the disk of {_folder.FullPath} can be written again", failure);
        }
    }

    private async Task WatchAsync(Task loop)
    {
        try
        {
            await loop.ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            await StopAsync(failure, CancellationToken.None).ConfigureAwait(false);
        }
    }

    private async Task StopAsync(Exception? failure, CancellationToken cancellationToken)
    {
        if (Interlocked.Exchange(ref _isStopping, 1) == 0)
        {
            if (failure is GaveWayException)
            {
                _history.Reset();
                _folder.ForgetLog();
            }

            await ShutDownAsync(failure, cancellationToken).ConfigureAwait(false);
            Log.Stopped(_logger);
            _ = failure is null ? _completion.TrySetResult() : _completion.TrySetException(failure);
        }

        await _completion.Task.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task HandOverAsync(CancellationToken limit)
    {
        if (!limit.IsCancellationRequested)
        {
            AnnounceStop();
        }

        await (_handover?.FinishAsync(limit) ?? Task.CompletedTask).ConfigureAwait(false);
    }

    private async Task ShutDownAsync(Exception? failure, CancellationToken cancellationToken)
    {
        using var limit = cancellationToken.WithTimeout(_options.StopTimeout);
        _readings?.Dispose();
        _jobs.Stop();
        var patience = _isHosted && cancellationToken.CanBeCanceled ? cancellationToken : limit.Token;
        var handover = failure is null ? _jobs.WatchAsync("the handover", HandOverAsync(patience), patience) : Task.CompletedTask;
        await _services.Modules.DrainAsync(limit.Token).ConfigureAwait(false);
        await handover.ConfigureAwait(false);
        if (_consensus is not null)
        {
            await _consensus.TransferLeadershipAsync().WaitAsync(patience).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        // In this order, so that a call that is repeated after the loss of this run waits for the next one.
        var reason = failure is null ? "the node has stopped" : $"the node has stopped: {failure.Message}";
        _session.Detach(reason, failure is GaveWayException ? new Incarnation() : null);
        _services.DisconnectOwn(reason);
        await _stop.CancelAsync().ConfigureAwait(false);
        await Task.WhenAll(_tasks).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _membership.DisposeAsync().ConfigureAwait(false);
        await _services.DisposeAsync().ConfigureAwait(false);
        _consensus?.Dispose();
        await _pool.DisposeAsync().ConfigureAwait(false);
        _security.Dispose();
        _key.Dispose();
        _folder.Dispose();
        _stop.Dispose();
    }
}
