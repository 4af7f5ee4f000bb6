using Microsoft.Extensions.Logging;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Membership;
using Wetware.Host.Platform.Loops;
using Wetware.Host.Platform.Net;
using Wetware.Host.Replication;
using Wetware.Host.Services.Blobs;
using Wetware.Host.Services.Queues;
using Wetware.Host.Services.Queues.Local;
using Wetware.Membership.Routing;
using Wetware.Protocol;
using Wetware.Protocol.Health;
using Wetware.Protocol.Queues;
using TopicMessage = Wetware.Membership.Gossip.TopicMessage;

namespace Wetware.Host.Modules;

/// <summary>
/// A module's access to the node, for one run (from a start to the stop). A module reaches the node in no other way. Safe for concurrent
/// use.
/// </summary>
public sealed class ModuleContext
{
    private readonly ModuleParts _node;
    private readonly IEnumerable<ModuleInstance> _earlier;

    internal ModuleContext(ModuleParts node, IHosts hosts, BlobService blobs, IAccounts accounts, IEnumerable<ModuleInstance> earlier)
    {
        _node = node;
        _earlier = earlier;
        Hosts = hosts;
        Blobs = blobs;
        Accounts = accounts;
    }

    /// <summary>The options of the node.</summary>
    public RuntimeOptions Options => _node.Env.Options;

    /// <inheritdoc cref="WetwareRuntime.Peer"/>
    public PeerId Peer => _node.Peer;

    /// <inheritdoc cref="WetwareRuntime.Server"/>
    public ServerId Server => _node.Env.Server;

    /// <summary>The clock of the node.</summary>
    public TimeProvider Time => _node.Env.Time;

    /// <summary>The logger of the node.</summary>
    public ILogger Logger => _node.Env.Logger;

    /// <summary>The absolute path of the node's data folder. A module's files there are not replicated or backed up.</summary>
    public string DataFolder => _node.Env.Folder.FullPath;

    /// <summary>The nodes that are running at the moment, as far as this node knows from gossip.</summary>
    public RoutingSnapshot RoutingTable => _node.Gossip.Table.Snapshot;

    /// <summary>The node's status in the first group: Raft group 1, which every member replicates.</summary>
    public GroupStatus Status => _node.Member.Group.Status;

    /// <summary>Completes at the next change of <see cref="Status"/>. To miss no change, read this property before the status.</summary>
    public Task StatusChanged => _node.Member.Group.Changed;

    /// <summary>Carries out commands in the first group, exactly once each, without a check of rights.</summary>
    internal IQueueCommands Commands => _node.First.Commands;

    // The following members are internal, because their types change with the wire format and the replicated state.
    internal IHosts Hosts { get; }

    internal BlobService Blobs { get; }

    internal IAccounts Accounts { get; }

    internal GroupRouter Router => _node.Router;

    internal ReplicatedQueues Replica => _node.Replica;

    internal JobSupervisor Jobs => _node.Env.Jobs;

    internal Heap Heap => _node.Env.Heap;

    internal PeerMemory PeerMemory => _node.PeerMemory;

    /// <summary>Returns the instance of a module that is listed before this one; null if there is none.</summary>
    public TInstance? Find<TInstance>()
        where TInstance : ModuleInstance => _earlier.OfType<TInstance>().FirstOrDefault();

    /// <summary>Returns replicated keys that no session can reach. Nodes without the module store and back them up too.</summary>
    /// <param name="space">Their namespace, with a dot and without a slash, such as "acme.greeter". Names without a dot are Wetware's.</param>
    public ReservedKeys OpenKeys(string space) => _node.First.Of(Checked(space));

    /// <summary>Like <see cref="OpenKeys"/>, but reads come from this node's replica without a quorum, and can be old.</summary>
    public ReservedKeys OpenStaleKeys(string space) => _node.First.Of(Checked(space), isLinear: false);

    /// <summary>
    /// Watches a key of <see cref="OpenKeys"/> in this node's replica until the token is canceled. Calls the action at the start if the key
    /// exists, and then after changes. Several changes can share a call. It does not poll.
    /// </summary>
    public Task WatchKeyAsync(string space, string key, Action changed, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(changed);
        return new KeyWatch(Router.First.Replica, Replica, OpenKeys(space).Key(key)).RunAsync(changed, cancellationToken);
    }

    /// <summary>
    /// Sends a message of a topic to all nodes, this one included, at most once. The receivers that modules have added with
    /// <c>OnBroadcast</c> get it, and so do the subscribers of the topic.
    /// </summary>
    /// <param name="topic">1 to 255 bytes without control characters.</param>
    /// <param name="message">At most 32 KiB.</param>
    /// <exception cref="WetwareException">An argument is beyond these limits, or the node is stopping.</exception>
    public Task BroadcastAsync(string topic, ReadOnlyMemory<byte> message)
    {
        PeerText.Require("a message of a topic", message.Length, ExceededLimit.Of(ProtocolLimits.TopicMessageBytesMax));
        TopicName.Check(topic);
        return _node.Gossip.PublishAsync(topic, message);
    }

    /// <summary>Adds a receiver of the messages of all topics. It runs on the gossip loop, and must not block.</summary>
    public void OnBroadcast(Action<TopicMessage> receive)
    {
        ArgumentNullException.ThrowIfNull(receive);
        _node.Gossip.Delivered += message =>
        {
            try
            {
                receive(message);
            }
            catch (Exception failure)
            {
                Jobs.ReportRound("a module's broadcasts", failure, rounds: 1, isRetried: false);
            }
        };
    }

    /// <summary>Adds a source of the node's health conditions. Each health check calls the function, so it must not block.</summary>
    public void AddConditions(Func<IEnumerable<HealthCondition>> read)
    {
        ArgumentNullException.ThrowIfNull(read);
        _node.Member.Health.Add(() =>
        {
            try
            {
                return [.. read()];
            }
            catch (Exception failure)
            {
                return [new(ConditionKind.JobFailed, default, $"the conditions of a module cannot be read: {failure.Message}")];
            }
        });
    }

    /// <summary>Watches a background job. Its failure is logged and becomes the condition <see cref="ConditionKind.JobFailed"/>.</summary>
    /// <param name="name">The job's name, for logs and health conditions.</param>
    /// <param name="job">The running job.</param>
    /// <param name="stopping">The job's own signal to end. Any other cancellation is a failure.</param>
    /// <returns>Completes with the job, and never fails.</returns>
    public Task SuperviseAsync(string name, Task job, CancellationToken stopping) => Jobs.WatchAsync(name, job, stopping);

    /// <summary>
    /// Validates a namespace of keys. A dot keeps modules out of the runtime's own namespaces, which have none. The two namespaces of the
    /// programs module are exempt, because stored data already uses those names.
    /// </summary>
    private static string Checked(string space) =>
        space is "programs" or ServiceNames.Names || (space.AsSpan().Contains('.') && !space.AsSpan().Contains('/'))
            ? space
            : throw new ArgumentException($"the namespace '{space}' needs a dot and no slash, as in 'acme.greeter'", nameof(space));
}
