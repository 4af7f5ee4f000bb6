using System.ComponentModel;

namespace Wetware.Client;

/// <summary>
/// The names of Wetware's built-in services. Some belong to optional modules, which a node may lack. The application that embeds a node can
/// add others.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ServiceNames
{
    /// <summary>Queries of the routing table.</summary>
    public const string View = "view";

    /// <summary>The replicated queues.</summary>
    public const string Queues = "queues";

    /// <summary>Crawls.</summary>
    public const string Crawls = "crawls";

    /// <summary>
    /// The services between the nodes of a cluster. Only a peer that logs in as a node, not as a client, gets them. They are not part of a
    /// session.
    /// </summary>
    public const string Peering = "peering";

    /// <summary>Shows and changes the cluster's Raft members, and makes backups of the replicated state.</summary>
    public const string MemberAdmin = "member-admin";

    /// <summary>Running programs on the node.</summary>
    public const string Processes = "processes";

    /// <summary>Publishes to topics, and subscribes to them.</summary>
    public const string PubSub = "pubsub";

    /// <summary>The anchors (named slots in memory) of all nodes. They also give access to the same services on other nodes.</summary>
    public const string Anchors = "anchors";

    /// <summary>Creates channels in the memory of the node.</summary>
    public const string Channels = "channels";

    /// <summary>Registers providers of services on the node, and finds the providers on all nodes.</summary>
    public const string Registry = "registry";

    /// <summary>The cluster-wide registry of process names.</summary>
    public const string Names = "names";

    /// <summary>Blobs: files that are addressed by the hash of their content.</summary>
    public const string Blobs = "blobs";

    /// <summary>The replicated state machines of applications.</summary>
    public const string Machines = "machines";

    /// <summary>
    /// HTTP requests of WebAssembly programs. They are subject to the same address restrictions and per-host delays as crawls.
    /// </summary>
    public const string Http = "http";

    /// <summary>
    /// Starts and manages programs that keep running after the client that started them disconnects. The account also needs
    /// <see cref="Processes"/>.
    /// </summary>
    public const string Detach = "detach";

    /// <summary>Connects to peers of the cluster through this node.</summary>
    public const string Relay = Net.Circuit.ServiceName;

    /// <summary>All services that a session can contain.</summary>
    public static IReadOnlyList<string> All { get; } =
    [View, Queues, Crawls, MemberAdmin, Processes, PubSub, Anchors, Channels, Registry, Names, Blobs, Machines, Http, Detach, Relay];
}
