using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Core.Multiformats;
using Wetware.Core.Threading;
using Wetware.Host.Access;
using Wetware.Host.Consensus.Links;
using Wetware.Host.Control.Founding;
using Wetware.Host.Control.Repair;
using Wetware.Host.Platform;
using Wetware.Host.Platform.Net;
using Wetware.Host.Startup.Layers;
using Wetware.Host.Startup.Telemetry;
using Wetware.Protocol.Health;
using Wetware.Raft.Log;

namespace Wetware.Host.Startup;

/// <summary>One run of a node, from a start to the next stop. Safe for concurrent use.</summary>
/// <remarks>
/// <see cref="BuildAsync"/> creates its layers from the bottom up. Each gets those below it in its constructor, and is complete when that
/// returns. The node accepts connections when all exist, and its <see cref="NodeEnvironment"/> releases them in reverse.
/// </remarks>
internal sealed class NodeRun : IAsyncDisposable
{
    /// <summary>The interval at which a failed disk is tested again.</summary>
    private static readonly TimeSpan s_diskPause = TimeSpan.FromSeconds(5);

    private readonly SessionSwitch _session;
    private readonly bool _isHosted;
    private readonly DamageWatch _damage;
    private readonly IDisposable _readings;
    private readonly TaskCompletionSource _completion = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _isStopping;
    private volatile bool _hasEntered;

    // The fault that has stopped Raft for good, while the process stays up for an operator to inspect. A later stop reports it.
    private volatile Exception? _fatalAtStop;

    private NodeRun(
        NodeLayers layers,
        ServiceLayer services,
        ConnectionAcceptor acceptor,
        DamageWatch damage,
        SessionSwitch session,
        bool isHosted
    )
    {
        Layers = layers;
        Services = services;
        _damage = damage;
        _session = session;
        _isHosted = isHosted;
        if (layers.Access.Open.Applies)
        {
            Consensus.Health.Add(() => [DescribeOpenAccess(acceptor.Servers)]);
        }

        if (session.Owner.Conditions is { } application)
        {
            Consensus.Health.Add(() => application().Select(one => one with { Replica = Consensus.Self.Node }));
        }

        Log.Started(Env.Logger, NodeName.Of(Peer), Peer.ToString(), Server.ToString(), Env.Folder.FullPath);
        Env.Run("connections", _ => acceptor.RunAsync());
        Env.Run("memory alarms", stop => Consensus.States.Memory.WatchAsync(Env.Time, Env.Logger, stop));
        Env.Run("admission", NewAdmissionWatch(acceptor.Servers).RunAsync);
        Env.Run("the heap", stop => Env.Heap.WatchAsync(Env.Time, Env.Jobs.Pulse, stop));
        _readings = Gauges.Add(new(layers, acceptor.Servers, services.Modules.Instances));
    }

    public NodeLayers Layers { get; }

    public ServiceLayer Services { get; }

    public ConsensusLayer Consensus => Layers.Consensus;

    public RuntimeOptions Options => Env.Options;

    public PeerId Peer => Layers.Access.Peer;

    public ServerId Server => Env.Server;

    public IReadOnlyList<Multiaddr> Addresses => Layers.Membership.Addresses;

    /// <inheritdoc cref="WetwareRuntime.Completion"/>
    public Task Completion => _completion.Task;

    public IReadOnlyList<Protocol.GroupStatus> Groups => [.. Consensus.Loop.Status];

    public Task MembersChanged => Layers.Membership.Gossip.Listed.Changed;

    private NodeEnvironment Env => Layers.Env;

    /// <summary>Starts a run; see <see cref="WetwareRuntime.StartAsync"/>.</summary>
    /// <param name="options">The options of the node, which are valid.</param>
    /// <param name="session">The application's session. The run attaches to it while it serves calls.</param>
    /// <param name="isHosted">Whether the node runs in a .NET generic host; see <see cref="NodeSupervisor"/>.</param>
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
        var env = new NodeEnvironment(options, logger);
        IAsyncDisposable started = env;
        try
        {
            var run = await BuildAsync(env, session, isHosted, cancellationToken).ConfigureAwait(false);
            started = run;
            await run.EnterAsync(cancellationToken).ConfigureAwait(false);
            return run;
        }
        catch (Exception failure)
        {
            if (failure is not OperationCanceledException)
            {
                // Remove the files that this start has created, such as a new key, only after a failure. A cancelled start may have
                // announced the node already, so its identity must stay.
                env.Folder.ForgetNew();
            }

            await started.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    public void Reload()
    {
        Layers.Access.Policy.Reload();
        Layers.Access.Certificate.Reload();
    }

    /// <summary>
    /// Starts moving this node's Raft votes to other members, so that the handover runs while the application finishes its work.
    /// </summary>
    public void AnnounceStop() => Layers.Groups.Handover.Begin();

    /// <summary>Stops this run if the task fails.</summary>
    public async Task WatchAsync(Task loop)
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

    public Task StopAsync(CancellationToken cancellationToken = default) => StopAsync(_fatalAtStop, cancellationToken);

    public async ValueTask DisposeAsync() => await StopAsync(CancellationToken.None).ConfigureAwait(false);

    private static async Task<NodeRun> BuildAsync(
        NodeEnvironment env,
        SessionSwitch session,
        bool isHosted,
        CancellationToken cancellationToken
    )
    {
        var access = new AccessLayer(env);
        if (!access.HasNewKey)
        {
            await MembershipLayer.RequireNoTwinAsync(env, access, cancellationToken).ConfigureAwait(false);
        }

        var membership = new MembershipLayer(env, access);

        // Damaged data is repaired from peers before consensus starts, or else replaced. Meanwhile, logins are told the progress.
        var serving = new TaskCompletionSource<IConnectionServices>();
        var repair = new StateRepair(env.Folder.LogFolder, access.Peer, env.Options.Namespace, access.Pool, membership.Find, env.Logger);
        var replacement = new LogReplacement(env.Options, env.Folder, access.Peer, membership, access.Pool, env.Logger);
        var acceptor = new ConnectionAcceptor(env, access, membership.Listeners, repair, serving.Task);
        var consensus = env.Own(await replacement.StartAsync(RepairAndOpenAsync, cancellationToken).ConfigureAwait(false));

        var replication = new ReplicationLayer(env, access, consensus);
        var groups = env.Own(new GroupLayer(env, access, membership, consensus, replication));
        var layers = new NodeLayers(env, access, membership, consensus, replication, groups);
        var services = new ServiceLayer(layers);
        var damage = new DamageWatch(layers, services.Blobs, repair, replacement);
        await access.Guard.CompleteAsync(consensus.IsFresh ? null : services.Security).ConfigureAwait(false);
        serving.SetResult(services);
        return new(layers, services, acceptor, damage, session, isHosted);

        Task<ConsensusLayer> RepairAndOpenAsync() =>
            repair.StartAsync(() => ConsensusLayer.Open(env, access, membership, repair, serving.Task), cancellationToken);
    }

    /// <summary>
    /// Joins or bootstraps a cluster, attaches the application's session, and then watches for every failure that can end the run.
    /// </summary>
    private async Task EnterAsync(CancellationToken cancellationToken)
    {
        var membership = Layers.Membership;
        var entry = new ClusterEntry(Env, Layers.Access, membership, Consensus, Services.Copy, Services.Bootstrap)
        {
            JoinsInBackground = _isHosted,
        };
        await entry.StartAsync(cancellationToken).ConfigureAwait(false);
        Env.Run("addresses", membership.FollowAsync);
        _hasEntered = true;
        _session.Owner.IsRecovering = false;
        _session.Attach(Services.OwnSession(_session.Current.Incarnation));
        Services.Modules.Start(new WetwareSession(Services.OwnSession(_session.Current.Incarnation)));
        Task[] ends =
        [
            WatchDiskAsync(Consensus.Loop.Ended),
            Env.Jobs.Faulted,
            Consensus.Links.Refused,
            Layers.Access.Guard.Refused,
            .. _damage.WatchEnds(),
            membership.Gossip.Ended,
            membership.Gossip.Yielded,
        ];
        Array.ForEach(ends, end => _ = WatchAsync(end));
    }

    /// <summary>
    /// Reads the replicated certificates, unless that has happened since the replica caught up. Until then, the node refuses a peer that
    /// shows an expired certificate, although the cluster has its renewal.
    /// </summary>
    public async Task ReadCertificatesAsync()
    {
        if (Layers.Access.Admission.Authorities.IsNone || Services.Certificates.IsCurrent)
        {
            return;
        }

        try
        {
            await Services.Certificates.ReadAsync().ConfigureAwait(false);
        }
        catch (WetwareException failure) when (failure.Reason == FailureReason.Unavailable)
        {
            // The Raft loop has stopped, which is reported elsewhere.
        }
    }

    private HealthCondition DescribeOpenAccess(ConnectionServer[] servers)
    {
        PeerId[] members = [.. Consensus.Group.Directory.Members.Select(static member => member.Peer)];
        var message = Layers.Access.Open.Describe(members, servers.SelectMany(static server => server.Peers));
        return new(ConditionKind.OpenAccess, default, message) { Replica = Consensus.Self.Node };
    }

    private AdmissionWatch NewAdmissionWatch(ConnectionServer[] servers)
    {
        var access = Layers.Access;
        return new(
            access.Admission,
            Services.Revocations,
            access.Policy,
            Services.Policies,
            Env.Folder.SaveRevocations,
            CloseRefused,
            access.Certificate,
            Services.Certificates,
            Env.Logger,
            Env.Time,
            Env.Jobs.Pulse
        );

        void CloseRefused(IAdmission admission)
        {
            access.Pool.CloseRefused(admission);
            foreach (var server in servers)
            {
                server.CloseRefused(admission);
            }
        }
    }

    /// <summary>
    /// Waits for the Raft loop to fail with a disk error. If the log's disk fails or is full, the stored data cannot be relied on.
    /// Consensus then ends on this node, and the other nodes continue. Gossip, calls and programs continue on this node too, until the disk
    /// works again.
    /// </summary>
    /// <exception cref="RestartException">The disk works again, and only a new start can read the log.</exception>
    private async Task WatchDiskAsync(Task loop)
    {
        try
        {
            await loop.ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is LogFailedException or DiskFullException or IOException or UnauthorizedAccessException)
        {
            if (failure.InnerException is LogRemovedException)
            {
                // Log files were deleted. Do not restart: a start could succeed with what is left, and hide the loss. An operator
                // must decide.
                Log.ConsensusEnded(Env.Logger, failure.Message, "put the files back if you can, and restart the node");
                _fatalAtStop = _isHosted ? failure : null;
                return;
            }

            Log.ConsensusEnded(Env.Logger, failure.Message, "repair the disk, then the node restarts by itself");
            _session.Owner.IsRecovering = _isHosted;
            var retry = new Retry(s_diskPause, Env.Time);
            do
            {
                await retry.DelayAsync(Env.Stopping).ConfigureAwait(false);
            } while (!Env.Folder.CanWrite(needsRoom: failure is DiskFullException));
            throw new RestartException($"the disk of {Env.Folder.FullPath} can be written again", failure);
        }
    }

    private async Task StopAsync(Exception? failure, CancellationToken cancellationToken)
    {
        if (Interlocked.Exchange(ref _isStopping, 1) == 0)
        {
            if (failure is GaveWayException)
            {
                Layers.Access.History.Reset();
                Env.Folder.ForgetLog();
            }

            await ShutDownAsync(failure, cancellationToken).ConfigureAwait(false);
            Log.Stopped(Env.Logger);
            _ = failure is null ? _completion.TrySetResult() : _completion.TrySetException(failure);
        }

        await _completion.Task.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task HandOverAsync(Task blobs, CancellationToken limit)
    {
        if (!limit.IsCancellationRequested)
        {
            AnnounceStop();
        }

        if (Options.LeaveOnStop)
        {
            // The other nodes may refuse this one once it has left.
            await blobs.ConfigureAwait(false);
        }

        await Layers.Groups.Handover.FinishAsync(limit).ConfigureAwait(false);
    }

    private async Task ShutDownAsync(Exception? failure, CancellationToken cancellationToken)
    {
        using var limit = cancellationToken.WithTimeout(Options.StopTimeout, Env.Time);
        Consensus.Conditions.ReportStop();
        _readings.Dispose();
        Env.Jobs.Stop();
        var patience = _isHosted && cancellationToken.CanBeCanceled ? cancellationToken : limit.Token;
        var isGraceful = failure is null && _hasEntered;
        var blobs =
            isGraceful && !patience.IsCancellationRequested
                ? Env.Jobs.WatchAsync(
                    "the handover of blobs",
                    Services.Blobs.HandOverAsync(Env.Logger, () => Consensus.Group.Status, patience),
                    patience
                )
                : Task.CompletedTask;
        var handover = isGraceful ? Env.Jobs.WatchAsync("the handover", HandOverAsync(blobs, patience), patience) : Task.CompletedTask;
        await Services.Modules.DrainAsync(limit.Token).ConfigureAwait(false);
        await handover.ConfigureAwait(false);
        await Consensus.TransferLeadershipAsync().WaitAsync(patience).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await blobs.ConfigureAwait(false);

        // Detach the session before failing its calls, so that a retried call waits for the next run.
        var reason = failure is null ? "the node has stopped" : $"the node has stopped: {failure.Message}";
        _session.Detach(reason, failure is GaveWayException ? new Incarnation() : null);
        Services.DisconnectOwn(reason);
        await Env.StopJobsAsync().ConfigureAwait(false);

        // Release the membership first, so that the others learn at once that the node is gone, however long its log takes to close.
        await Env.ReleaseAsync(Layers.Membership).ConfigureAwait(false);
        await Env.DisposeAsync().ConfigureAwait(false);
    }
}
