using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Client;

/// <summary>The capabilities of a session, borrowed from it. Reading one that was not granted throws.</summary>
/// <param name="held">The session.</param>
/// <param name="incarnation">The incarnation of the node's cluster: an identity that a restore or recovery changes.</param>
internal sealed class GrantedServices(HeldSession held, Incarnation incarnation)
{
    private readonly View.Client _view = held.Wire.View;
    private readonly QueueService.Client _queue = held.Wire.Queue;
    private readonly CrawlService.Client _crawler = held.Wire.Crawler;
    private readonly Executor.Client _executor = held.Wire.Executor;
    private readonly Router.Client _pubSub = held.Wire.PubSub;
    private readonly Anchor.Client _anchor = held.Wire.Anchor;
    private readonly Protocol.Wire.Channels.Client _channels = held.Wire.Channels;
    private readonly Registry.Client _registry = held.Wire.Registry;
    private readonly ProcessNames.Client _names = held.Wire.Names;
    private readonly BlobStore.Client _blobs = held.Wire.Blobs;
    private readonly ProgramService.Client _programs = held.Wire.Programs;
    private readonly MachineService.Client _machines = held.Wire.Machines;
    private readonly MemberAdmin.Client _members = held.Wire.Members;
    private volatile bool _isLost;
    private volatile string? _endReason;

    public HeldSession Session { get; } = held;

    public Incarnation Incarnation => incarnation;

    /// <summary>The client's direct connections to leaders; null unless the session is that of a client.</summary>
    public LeaderLinks? Leaders { get; init; }

    /// <summary>Whether the connection is known to be closed, so that further calls do not reach the node.</summary>
    public bool IsLost
    {
        get => _isLost;
        set => _isLost = value;
    }

    /// <summary>The peer id of the node that serves the session.</summary>
    public PeerId Peer { get; init; } = PeerId.TryFromBytes(held.Wire.Local.Peer.Utf8, out var peer) ? peer : PeerId.None;

    /// <summary>Identifies this run of the node's process. It changes when the node restarts.</summary>
    public ServerId Server { get; init; } = new(held.Wire.Local.Server);

    public View.Client View => Require(_view, ServiceNames.View);

    public QueueService.Client Queue => Require(_queue, ServiceNames.Queues);

    public CrawlService.Client Crawler => Require(_crawler, ServiceNames.Crawls);

    public Executor.Client Executor => Require(_executor, ServiceNames.Processes);

    public Router.Client PubSub => Require(_pubSub, ServiceNames.PubSub);

    public Anchor.Client Anchor => Require(_anchor, ServiceNames.Anchors);

    public Protocol.Wire.Channels.Client Channels => Require(_channels, ServiceNames.Channels);

    public Registry.Client Registry => Require(_registry, ServiceNames.Registry);

    public ProcessNames.Client Names => Require(_names, ServiceNames.Names);

    public BlobStore.Client Blobs => Require(_blobs, ServiceNames.Blobs);

    public ProgramService.Client Programs => Require(_programs, ServiceNames.Detach);

    public MachineService.Client Machines => Require(_machines, ServiceNames.Machines);

    public MemberAdmin.Client Members => Require(_members, ServiceNames.MemberAdmin);

    /// <summary>Returns a service by its name.</summary>
    /// <exception cref="WetwareException">It was not granted.</exception>
    public Capability Find(string service) => Require(SessionParts.Find(Session.Wire, service), service);

    /// <inheritdoc cref="ISessionSource.FindExtra"/>
    public Capability FindExtra(string name)
    {
        ThrowIfEnded();
        foreach (var extra in Session.Wire.Extra)
        {
            if (extra.Name.ToString() == name && !extra.Capability.IsNull)
            {
                return extra.Capability;
            }
        }

        throw new WetwareException(FailureReason.NotFound, $"the node has no service '{name}', or does not grant it");
    }

    /// <summary>Records that the client or node is disposed. Reading a capability then throws with this message.</summary>
    public void End(string reason) => _endReason = reason;

    /// <summary>
    /// The error for a missing service if this library runs in a ROM, whose runtime is that for browsers; otherwise null. All sessions of a
    /// ROM, also those from anchors, have only the services that it was granted.
    /// </summary>
    public static WetwareException? DeniedToProgram(string service) =>
        OperatingSystem.IsBrowser()
            ? new(FailureReason.Denied, $"'{service}' is not granted to this program; start it with --grant {service}")
            : null;

    private T Require<T>(T client, string service)
        where T : struct, ICapabilityClient<T> => T.From(Require(client.Capability, service));

    /// <exception cref="WetwareException">The capability was not granted.</exception>
    /// <exception cref="ObjectDisposedException">The session has ended.</exception>
    private Capability Require(Capability? capability, string service)
    {
        ThrowIfEnded();
        return capability is null or { IsNull: true } ? throw Denied(service) : capability;
    }

    private void ThrowIfEnded()
    {
        if (_endReason is { } reason)
        {
            throw new ObjectDisposedException(null, reason);
        }
    }

    private WetwareException Denied(string service)
    {
        if (DeniedToProgram(service) is { } denied)
        {
            return denied;
        }

        var account = AccountInfo.Read(Session.Wire);
        return new WetwareException(
            FailureReason.Denied,
            account.Peer.IsNone
                ? $"the node does not grant '{service}' to this session"
                : $"'{service}' is not granted to peer {account.Peer} by {account.Rule}"
        );
    }
}
