using System.Net;
using System.Text;
using Microsoft.Extensions.Logging;
using Wetware.Client;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Core.Multiformats;
using Wetware.Host.Access;
using Wetware.Host.Modules;
using Wetware.Host.Platform.Budget;
using Wetware.Host.Platform.Settings;
using Wetware.Host.Sessions;
using Wetware.Membership.Boot;
using Wetware.Protocol.Machines;
using Wetware.Protocol.Routing;

namespace Wetware.Host;

/// <summary>
/// The options of a node. Every value has a default. <see cref="Validate"/> is called at the start and names the first invalid value.
/// Immutable. Use a <c>with</c> expression to change an option.
/// </summary>
public record RuntimeOptions
{
    private static readonly Lazy<IReadOnlyList<Setting>> s_settings = new(static () => Setting.Of(typeof(RuntimeOptions)));

    /// <summary>The default options: one loopback TCP port that the system chooses, and no cluster to join.</summary>
    public static RuntimeOptions Default { get; } = new();

    /// <summary>The version of this build, which clients can query.</summary>
    public static string Version => WetwareTelemetry.Version;

    /// <summary>
    /// The build that the node reports, and the cluster levels that it supports. Tests set it to
    /// simulate other releases.
    /// </summary>
    internal Protocol.Release Release { get; init; } = Protocol.Release.Current with { LevelMax = Protocol.ClusterLevel.Implemented };

    /// <inheritdoc cref="Client.Net.Dialer.Network"/>
    internal Client.Net.INetwork? Network { get; init; }

    /// <summary>The clock for the node's timestamps, timers and timeouts.</summary>
    internal TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>
    /// The wall clock from which the cluster's time starts; null to use <see cref="Time"/>. Tests set it to simulate other dates.
    /// </summary>
    internal TimeProvider? Clock { get; init; }

    /// <summary>
    /// Whether the cluster maps its replicated clock to the dates of the system clock. Tests that advance the replicated clock set this to
    /// false, so that the replicated clock itself is the date.
    /// </summary>
    internal bool KeepsDates { get; init; } = true;

    /// <summary>
    /// Whether storage uses tiny chunks, so that simulations reach the code paths of a large state with a few hundred messages.
    /// </summary>
    internal bool HasSmallChunks { get; init; }

    /// <inheritdoc cref="Consensus.GroupSettings.PoisonsBuffers"/>
    internal bool PoisonsBuffers { get; init; }

    /// <summary>The configuration from which the options were read; null if they come from code. Set only while they are read.</summary>
    internal Microsoft.Extensions.Configuration.IConfiguration? Section { get; set; }

    /// <summary>The name of the cluster. Nodes of other clusters are rejected.</summary>
    [Setting("Name of the cluster. Nodes of other clusters are rejected.", "--ns", Value = "name")]
    public string Namespace { get; init; } = "ww";

    /// <summary>
    /// Multiaddrs to accept connections on, such as <c>/ip4/127.0.0.1/tcp/9000</c> or <c>/unix/run/ww.sock</c>. Port 0 lets the system
    /// choose.
    /// </summary>
    [Setting(
        "Address to accept connections on: host:port or a multiaddr. With port 0, the system chooses one. Repeat for several.",
        "-l",
        Value = "multiaddr"
    )]
    public IReadOnlyList<string> Listen { get; init; } = ["/ip4/127.0.0.1/tcp/0"];

    /// <summary>
    /// The multiaddrs where others reach this node, if these differ from those that it listens on, for example behind NAT or in a
    /// container. IPv4, IPv6, or a name such as <c>/dns4/a.example.org/tcp/9000</c>, which is resolved for each connection. TCP and UDP
    /// must both lead to the same port of this node.
    /// </summary>
    [Setting(
        "Address where others reach this node, if it differs from --listen: behind NAT, in a container. Names "
            + "(/dns4/a.example.org/tcp/9000) are resolved for each connection. Map TCP and UDP. A node that accepts no "
            + "connections names another one and /p2p-circuit. Repeat for several.",
        Value = "multiaddr"
    )]
    public IReadOnlyList<string> Advertise { get; init; } = [];

    /// <summary>
    /// The multiaddrs of peers to join. Without any, a node with an empty data folder founds a new cluster, unless it finds one through
    /// <c>Discover</c> or its former members find it.
    /// </summary>
    [Setting(
        "Address of a peer to join: host:port or a multiaddr. Without any, a node with an empty data folder founds a new cluster. Repeat for several.",
        "-j",
        Value = "multiaddr"
    )]
    public IReadOnlyList<string> Join { get; init; } = [];

    /// <summary>
    /// The number of nodes that found the cluster together, so that all can have the same options. A node with an empty data folder asks
    /// all addresses of <see cref="Join"/>, which can include its own, and all addresses of each DNS name there. If one of those nodes has
    /// a cluster, it joins that cluster. Otherwise, the nodes elect a founder once at least this many are running, and they are more than
    /// half of the listed nodes. With zero, there is no election, and a node with addresses to join never founds a cluster.
    /// </summary>
    [Setting(
        "Number of nodes that found the cluster together. All can then have the same --join: the addresses of all, or one DNS name for "
            + "them. With 0, a node that has --join never founds a cluster.",
        Min = "0",
        Max = "64"
    )]
    public int ExpectedNodes { get; init; }

    /// <summary>
    /// Whether wiring of the host that can be right, but is probably a mistake, is an error instead of a warning. Nothing that protects data
    /// or access depends on it.
    /// </summary>
    [Setting("Fail instead of warning if the wiring of a host looks like a mistake.")]
    public bool Strict { get; init; }

    /// <summary>
    /// Where to search for peers, in the syntax of <c>Wetware.Membership.Boot.BootTarget</c>: <c>lan</c>, a multicast group to survey
    /// (<c>/ip4/228.8.8.8/udp/8822/multicast/lo</c>, with <c>/survey</c> at the end to ask the nearest peers first), a network to scan
    /// (<c>/ip4/10.0.1.0/udp/8822/cidr/24</c>), a UDP port to ask, where 0 stands for any port (<c>/ip4/127.0.0.1/udp/0</c>), or a peer to
    /// dial. A node with an empty data folder joins the cluster that it finds, or founds one if it finds none.
    /// </summary>
    [Setting(
        "Where to search for peers. Joins the cluster that it finds, or founds one if there is none. Without a value, on this machine. "
            + "'lan' for the networks on which the node listens, a multicast group, "
            + "a network (/ip4/10.0.1.0/udp/8822/cidr/24), a port, 0 for any (/ip4/127.0.0.1/udp/0), or a peer. "
            + "Repeat for several.",
        Value = "multiaddr",
        Bare = BootTarget.Default
    )]
    public IReadOnlyList<string> Discover { get; init; } = [];

    /// <summary>
    /// The folder for the node's identity, its log and its snapshots. Created if it does not exist. No other process can use it while the
    /// node runs.
    /// </summary>
    [Setting("Folder for identity, log and snapshots. Created if it does not exist.", "-d", "--data", Value = "folder")]
    public string DataFolder { get; init; } = "ww-data";

    /// <summary>
    /// The file with the node's private key, in PEM. Created if it does not exist; <c>identity.pem</c> in the data folder if null. Other
    /// users must not have access to it.
    /// </summary>
    [Setting(
        "File with the node's private key. Created if it does not exist. Default: identity.pem in the data folder.",
        "-i",
        "--identity",
        Value = "file"
    )]
    public string? IdentityFile { get; init; }

    /// <summary>The kind of the key that a new node creates: ECDSA, or Ed25519 for peer ids that start with 12D3Koo.</summary>
    [Setting("Kind of the key that a new node creates: ecdsa or ed25519.", Value = "ecdsa or ed25519")]
    public KeyKind KeyType { get; init; } = KeyKind.Ecdsa;

    /// <summary>
    /// The implementation of this node's keys, key agreement and TLS. Its peers and clients can use another implementation. Signed records
    /// of others are always verified by <see cref="CryptoProvider.Auto"/>.
    /// </summary>
    [Setting(
        "Provider of keys and TLS: the operating system or managed code. Auto is system on Linux, and managed elsewhere.",
        Value = "auto, system or managed"
    )]
    public CryptoProvider Crypto { get; init; }

    /// <summary>
    /// Whether connections are unencrypted, instead of TLS in which both sides prove their peer ids. All nodes and clients of a cluster
    /// must use the same value. Only for networks that are protected in another way.
    /// </summary>
    [Setting("Connect without encryption and without proof of identity. All nodes and clients of a cluster must use the same value.")]
    public bool Insecure { get; init; }

    /// <summary>
    /// The secret that the cluster's nodes and clients share, as <c>ww auth secret</c> or <see cref="ClusterSecret.Generate"/> makes it.
    /// For a rotation, list several with commas: the first signs, and all are accepted. Without this option and <see cref="SecretFile"/>,
    /// the variable <c>WW_SECRET</c> or <c>WW_SECRET_FILE</c> applies. A node on loopback that has no secret, <see cref="Authority"/> or
    /// <see cref="Allow"/> uses a secret that is made once for its user. On a network, such a node does not start without
    /// <see cref="Open"/>.
    /// </summary>
    [Setting(
        "The cluster's secret, from WW_SECRET or the file of --config. The flag itself is refused, because other users can read a "
            + "command line.",
        Value = "secret",
        IsSecret = true
    )]
    public string? Secret { get; init; }

    /// <summary>A file with the <see cref="Secret"/>, or with several, one on each line. It is read at each start.</summary>
    [Setting(
        "File with the cluster's secret, from 'ww auth secret'. Only its holders are accepted. Default on loopback: a secret that is made "
            + "for this user.",
        Value = "file"
    )]
    public string? SecretFile { get; init; }

    /// <summary>
    /// Whether the node ignores the variables of the secret and the automatic secret, as in a test cluster. Without other options, it is
    /// open.
    /// </summary>
    internal bool IsIsolated { get; init; }

    /// <summary>
    /// Peer id of the cluster's authority, a key that signs and revokes the certificates of nodes and clients (<c>ww auth</c>). A node's
    /// certificate is stored next to its identity. Null for no authority.
    /// </summary>
    [Setting(
        "Peer id of the cluster's authority, as printed by 'ww auth init'. Only nodes and clients with its certificates are accepted.",
        Value = "peer id"
    )]
    public string? Authority { get; init; }

    /// <summary>
    /// Peer ids that belong to the cluster, whether they have certificates or not. Without a policy they have all rights, and with one only
    /// what it grants.
    /// </summary>
    [Setting("Peer id of a node or client that is accepted without a certificate. Repeat for several.", Value = "peer id")]
    public IReadOnlyList<string> Allow { get; init; } = [];

    /// <summary>
    /// A TOML file that says what clients can do on this node, instead of the cluster's policy (<c>ww policy</c>). It is read again when it
    /// changes. Null for the cluster's policy. See docs/operate/security.md.
    /// </summary>
    [Setting(
        "File that says what clients can do on this node, instead of the cluster's policy. It is read again when it changes.",
        "--policy",
        Value = "file"
    )]
    public string? PolicyFile { get; init; }

    /// <summary>
    /// Admits everybody who can reach the node, as a member and with all rights. It also confirms that a data folder of a closed cluster is
    /// reopened. With a secret, the node presents its certificate and lists who lacks the secret, so that an open cluster can be closed in
    /// two rolling restarts.
    /// </summary>
    [Setting("Accept everybody who can reach this node as a member. Reopens a closed cluster. With a secret, lists who lacks it.")]
    public bool Open { get; init; }

    /// <summary>
    /// Confirms that the node runs without a protection that its data folder remembers: <c>authority</c> (to replace the authority, or to
    /// replace an allow list by the automatic secret) or <c>policy</c> (<see cref="PolicyFile"/> or <see cref="SessionPolicy"/>). The
    /// confirmation is needed for one start only. Only <see cref="Open"/> reopens a closed cluster.
    /// </summary>
    [Setting("Start without a protection that the data folder remembers: authority or policy. Repeat for several.", Value = "name")]
    public IReadOnlyList<string> DropSecurity { get; init; } = [];

    /// <summary>
    /// Labels of this node, by which queries of the routing table, such as <c>ww ls</c>, can select it. Keys must not contain '='.
    /// </summary>
    [Setting("Label for queries. Repeat for several.", "-m")]
    public IReadOnlyDictionary<string, string> Meta { get; init; } = new Dictionary<string, string>(StringComparer.Ordinal);

    /// <summary>
    /// If you set it, other nodes keep this node in their routing tables for this long after it falls silent, and at least until they
    /// detect its failure, in about 3 s. Otherwise they drop it at that detection, or after 10 s if they hear from no node at all.
    /// </summary>
    [Setting(
        "If set, how long this node stays in routing tables after it falls silent. Otherwise it leaves them within seconds.",
        Min = "1s",
        Max = "1h"
    )]
    public TimeSpan HeartbeatTtl
    {
        get => ChosenHeartbeatTtl ?? TimeSpan.FromSeconds(10);
        init => ChosenHeartbeatTtl = value;
    }

    /// <summary>Null unless the user has set <see cref="HeartbeatTtl"/>.</summary>
    internal TimeSpan? ChosenHeartbeatTtl { get; private init; }

    /// <summary>Duration of one Raft tick.</summary>
    [Setting("Duration of one Raft tick.", Min = "1ms", Max = "10s")]
    public TimeSpan RaftTick { get; init; } = TimeSpan.FromMilliseconds(50);

    /// <summary>
    /// The number of ticks without a message from a leader before an election. The actual timeout is random, between this and twice this.
    /// </summary>
    [Setting("Ticks without a message from a leader before an election. Must exceed --heartbeat-ticks.", Min = "2", Max = "10000")]
    public int ElectionTicks { get; init; } = 10;

    /// <summary>Ticks between two heartbeats of a leader.</summary>
    [Setting("Ticks between two heartbeats of a leader.", Min = "1", Max = "1000")]
    public int HeartbeatTicks { get; init; } = 2;

    /// <summary>
    /// The number of applied entries after which a group's replicated state is stored as a snapshot and its log is compacted. The snapshot
    /// can come later if the log is small in comparison with the state.
    /// </summary>
    [Setting("Applied log entries after which a snapshot is stored and the log is compacted.", Min = "1")]
    public ulong SnapshotEntries { get; init; } = 100_000;

    /// <summary>
    /// The rate at which this node sends snapshots, in bytes per second, for all members together, so that capacity remains for everything
    /// else. The default is half of a gigabit link. The minimum is 1 MiB per second, because at a lower rate the leader could compact its
    /// log past a snapshot before that snapshot has arrived.
    /// </summary>
    [Setting(
        "Rate at which this node sends snapshots, in bytes per second, for all members together, and for all backups together.",
        Min = "1MiB",
        Max = "1TiB"
    )]
    public long SnapshotBytesPerSecond { get; init; } = 64 << 20;

    /// <summary>
    /// The memory budget of the node: the bytes of the managed heap that it divides among its state, connections, caches and services. Zero
    /// stands for the heap limit of the process, which leaves nothing aside for the application or for another node. Otherwise at least
    /// 128 MiB. See docs/operate/memory.md.
    /// </summary>
    [Setting("Memory budget of the node, at least 128MiB. 0 for the heap limit of the process.", Min = "0")]
    public long MemoryBudgetBytes { get; init; }

    /// <summary>
    /// Whether the node forces garbage collections, some of them blocking, to return memory to the system. They affect the whole process.
    /// <c>ww start</c> turns this on.
    /// </summary>
    [Setting("Force garbage collections in the whole process to return memory to the system. On by default in 'ww start'.")]
    public bool TrimHeap { get; init; }

    /// <summary>How <see cref="MemoryBudgetBytes"/> is divided among the parts of the node.</summary>
    internal MemoryBudget Budget => MemoryBudget.Of(MemoryBudgetBytes);

    /// <summary>
    /// The size in bytes of the memory cache for message payloads, keys and values. Data that does not fit is read from files in the data
    /// folder. The cache takes at most a fifth of the node's memory budget.
    /// </summary>
    [Setting("Memory for queued messages, keys and values. The others are in files of the data folder.", Min = "1MiB", Max = "1TiB")]
    public long PayloadCacheBytes { get; init; } = 256 << 20;

    /// <summary>
    /// The pause between two passes of the scrubber, which reads and verifies the data at rest. A node that starts with data begins a pass
    /// after ten seconds. Zero turns the scrubber off: then damage is found and repaired when a reader meets it.
    /// </summary>
    [Setting("Pause between two passes of the scrubber, which verifies the data folder. 0 turns it off.", Min = "0s", Max = "30d")]
    public TimeSpan ScrubInterval { get; init; } = TimeSpan.FromDays(1);

    /// <summary>
    /// The grace period after the whole cluster appears to have been stopped for six hours or more. During it, retention and expiry ignore
    /// the downtime, because the gap may come from a wrong clock that an operator can still correct. With zero, the downtime counts at
    /// once.
    /// </summary>
    [Setting(
        "For how long a stop of over six hours deletes nothing, in case the clock is wrong. 0 turns that off.",
        Min = "0s",
        Max = "7d"
    )]
    public TimeSpan ClockGrace { get; init; } = TimeSpan.FromHours(1);

    /// <summary>The rate at which the scrubber reads, in bytes per second. The default takes a day and a half for a terabyte.</summary>
    [Setting("Rate at which the scrubber reads, in bytes per second.", Min = "64KiB", Max = "1TiB")]
    public long ScrubBytesPerSecond { get; init; } = 8 << 20;

    /// <summary>How long to wait for a write (a Raft proposal) before its outcome is reported as unknown.</summary>
    [Setting("How long to wait for a write before its outcome is reported as unknown.", Min = "1ms", Max = "1h")]
    public TimeSpan ProposalTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The timeout for connecting to a peer.</summary>
    [Setting("Timeout for connecting to a peer.", Min = "1ms", Max = "1h")]
    public TimeSpan DialTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How long a node that was never a member tries to reach the configured peers if none of them answers, as on a busy host. Each
    /// attempt has a longer timeout than the last, starting with <see cref="DialTimeout"/>. If the connections are refused, the node gives
    /// up, unless members find it within <see cref="FoundAfter"/>, as they do if it is a former member that lost its disk.
    /// </summary>
    [Setting(
        "How long to try to join at the first start while no configured peer answers. "
            + "If they refuse the connection, it waits only --found-after for them to start or for a member to call.",
        Min = "1ms",
        Max = "1d"
    )]
    public TimeSpan JoinTimeout { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>
    /// How long a node with an empty data folder waits for members of an older cluster before it founds a new one. If the node lost its
    /// disk, they find it within this time, and it joins them. The node does not wait if it has no permanent address, or searches with
    /// <see cref="Discover"/>. With <see cref="Join"/>, it waits this long before it votes for a founder (see <c>ExpectedNodes</c>), or
    /// before it gives up on peers that refuse the connection.
    /// </summary>
    [Setting(
        "How long a node with an empty data folder waits for members of an older cluster before it founds a new one.",
        Min = "0s",
        Max = "1h"
    )]
    public TimeSpan FoundAfter { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How long a voter can be silent before a learner replaces it permanently. If the voter returns, it is a learner. The leader's value
    /// applies. It must be longer than a reboot of a host.
    /// </summary>
    [Setting("How long a voter can be silent before a learner replaces it. The leader's value applies.", Min = "2s", Max = "365d")]
    public TimeSpan ReplaceDeadAfter { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>
    /// How long a graceful stop can take before connections are closed. With <c>AddWetware</c>, the handover of this node's Raft votes to
    /// other members is limited by the .NET host's shutdown timeout instead.
    /// </summary>
    [Setting("How long a graceful stop can take before connections are closed.", Min = "0s", Max = "1h")]
    public TimeSpan StopTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Whether a graceful stop leaves the cluster for good, for hosts whose disk is lost when they stop. Other members take the votes and
    /// replicas of this node, and a group without a substitute continues with fewer voters. The last voter stays a member.
    /// </summary>
    [Setting("Leave the cluster for good at a graceful stop, for hosts without stable disks.")]
    public bool LeaveOnStop { get; init; }

    /// <summary>
    /// Whether this node can become a Raft voter. If false, a node that joins stays a learner of group 1, and gets no replica of other
    /// groups. It still gossips, serves clients and crawls.
    /// </summary>
    [Setting("Let this node become a voter. With --votes=false it still serves clients, but stores only group 1, as a learner.")]
    public bool Votes { get; init; } = true;

    /// <summary>
    /// Decides which services each admitted account is granted. With the default value, the cluster's policy or <c>PolicyFile</c> decides,
    /// and in an open cluster every account gets all services.
    /// </summary>
    public ISessionPolicy SessionPolicy { get; init; } = SessionPolicies.AllowAll;

    /// <summary>The maximum bytes of blobs on the node's disk. The space that pinned blobs do not use serves as a cache.</summary>
    [Setting("Size of the blobs on the disk of the node. What pinned blobs leave of it is a cache.", Min = "0")]
    public long BlobBytesMax { get; init; } = 4L << 30;

    /// <summary>The services that the application adds to those of every node.</summary>
    public IReadOnlyList<IWetwareService> Services { get; init; } = [];

    /// <summary>The replicated state machines that this node can host.</summary>
    public IReadOnlyList<MachineRegistration> Machines { get; init; } = [];

    /// <summary>The modules that the application adds. They start in this order, and stop in reverse.</summary>
    public IReadOnlyList<IWetwareModule> Modules { get; init; } = [];

    /// <summary>The modules that start before <see cref="Modules"/>.</summary>
    internal virtual IEnumerable<IWetwareModule> BundledModules => [];

    /// <summary>The options of this record that can be given as text: by flags, environment variables or configuration.</summary>
    internal virtual IReadOnlyList<Setting> TextSettings => s_settings.Value;

    /// <summary>Converts a data folder of a format that only <c>Wetware.Host</c> reads, before the node opens it.</summary>
    internal virtual void MigrateFolder(ILogger logger, CancellationToken cancellationToken)
    {
        // Opening the log already fails for an old format. But an interrupted migration can leave no log at all, and the node would then
        // mistake the data folder for an empty one.
        var log = Path.Combine(DataFolder, "log");
        if (!Directory.Exists(log) && Directory.Exists(log + ".migrated"))
        {
            throw new StorageException($"the migration of data folder {DataFolder} was interrupted; run 'ww start' with it once");
        }
    }

    /// <summary>Checks all values and their combinations. It reads no file or variable, so a node's start checks its secret.</summary>
    /// <exception cref="WetwareOptionsException">A value is invalid. The message names it and what to do.</exception>
    public void Validate()
    {
        ValidateEach();
        Require(
            !Insecure || (Authority is null && Allow.Count == 0),
            "Insecure does not verify keys, so it cannot be combined with Authority or Allow",
            nameof(Insecure),
            nameof(Authority),
            nameof(Allow)
        );
        Require(PolicyFile is not "", "PolicyFile must not be empty", nameof(PolicyFile));
        Require(
            PolicyFile is null || !(Open || Insecure),
            "PolicyFile needs a closed cluster: in an open one, every peer can be a node, which has all rights",
            nameof(PolicyFile)
        );
        Require(
            PolicyFile is null || ReferenceEquals(SessionPolicy, SessionPolicies.AllowAll),
            "PolicyFile and SessionPolicy exclude each other",
            nameof(PolicyFile)
        );
        Require(
            !Open || (Authority is null && Allow.Count == 0),
            "Open contradicts Authority and Allow",
            nameof(Open),
            nameof(Authority),
            nameof(Allow)
        );
        Require(
            ExpectedNodes <= 1 || Join.Count > 0,
            $"ExpectedNodes is {ExpectedNodes}, but Join is empty; list the addresses of the nodes there, or one DNS name for all",
            nameof(ExpectedNodes),
            nameof(Join)
        );
        Require(
            ElectionTicks > HeartbeatTicks,
            $"ElectionTicks ({ElectionTicks}) must exceed HeartbeatTicks ({HeartbeatTicks})",
            nameof(ElectionTicks),
            nameof(HeartbeatTicks)
        );
    }

    /// <summary>Lists the options, and hides the secret.</summary>
    public sealed override string ToString()
    {
        var text = new StringBuilder($"{GetType().Name} {{ ");
        (this with { Secret = Secret is null ? null : ClusterSecret.Hidden }).PrintMembers(text);
        return text.Append(" }").ToString();
    }

    /// <summary>Checks each value separately.</summary>
    /// <exception cref="WetwareOptionsException">A value is invalid. The message names the first one.</exception>
    internal void ValidateEach()
    {
        Require(
            Namespace.Length is > 0 and <= Platform.Limits.NamespaceCharsMax,
            $"Namespace must have 1 to {Platform.Limits.NamespaceCharsMax} characters"
        );
        Require(Listen.Count > 0, "Listen must name at least one address, such as /ip4/127.0.0.1/tcp/0");
        foreach (var address in Listen)
        {
            Endpoints.ParseListen(address);
        }

        foreach (var address in Join)
        {
            Endpoints.ParseDial(address);
        }

        foreach (var address in Advertise)
        {
            ValidateAdvertised(address);
        }

        foreach (var target in Discover)
        {
            if (!BootTarget.TryParse(target, out var parsed, out var error))
            {
                throw new WetwareOptionsException($"Discover '{target}': {error}");
            }

            if (parsed.Kind == BootKind.Static)
            {
                Endpoints.ParseDial(target);
            }
        }

        if (Authority is not null || Allow.Count > 0)
        {
            ValidatePeers();
        }

        if (Secret is not null)
        {
            _ = ClusterSecret.Parse(Secret, nameof(Secret));
        }

        Require(DropSecurity.All(SecurityGuard.Droppable.Contains), $"DropSecurity takes {string.Join(", ", SecurityGuard.Droppable)}");
        Require(KeyType is KeyKind.Ecdsa or KeyKind.Ed25519, "KeyType is ecdsa or ed25519");
        Require(Enum.IsDefined(Crypto), "Crypto is auto, system or managed");
        Require(
            MemoryBudgetBytes is <= 0 or >= MemoryBudget.BytesMin,
            $"MemoryBudgetBytes must be at least {MemoryBudget.BytesMin >> 20}MiB, or 0 for the heap limit of the process"
        );
        Require(DataFolder.Length > 0, "DataFolder must not be empty");
        foreach (var (key, value) in Meta)
        {
            Require(key.Length > 0 && !key.Contains('=', StringComparison.Ordinal), $"Meta key '{key}' must not be empty or contain '='");
            Require(
                key.Length + value.Length < Platform.Limits.MetaCharsMax,
                $"Meta '{key}' is longer than {Platform.Limits.MetaCharsMax} characters"
            );
            Require(Condition.IsLabelName(key), $"Meta key '{key}' has another meaning in queries; choose another one");
        }

        MachineRegistration.Validate(Machines);
        Require(Votes || Machines.Count == 0, "a node without a vote cannot host Machines; it can call them without registering them");
        Require(
            Services.All(static service => service.Name.Length > 0 && !ServiceNames.All.Contains(service.Name))
                && Services.DistinctBy(static service => service.Name).Count() == Services.Count,
            $"Services must have different names, none of them empty or one of {string.Join(", ", ServiceNames.All)}"
        );
        foreach (var setting in TextSettings)
        {
            var refusal = setting.Check(this);
            Require(refusal is null, refusal ?? "");
        }
    }

    private void ValidatePeers()
    {
        foreach (var peer in Allow.Concat(Authority is null ? [] : [Authority]))
        {
            var option = peer == Authority ? nameof(Authority) : nameof(Allow);
            Require(PeerId.TryParse(peer, out _), $"'{peer}' is not a peer id; 'ww auth id' prints it (option {option})");
        }

        var twins = Allow.Select(PeerId.Parse).Distinct().GroupBy(SessionRights.NumberOf).FirstOrDefault(static same => same.Count() > 1);
        Require(twins is null, $"{string.Join(" and ", twins?.ToArray() ?? [])} would share one account; replace the newer key");
    }

    private static void ValidateAdvertised(string address)
    {
        Require(
            Endpoints.ToEndPoint(Endpoints.ParseAdvertised(address)) is not IPEndPoint { Address: var ip }
                || !(ip.Equals(IPAddress.Any) || ip.Equals(IPAddress.IPv6Any)),
            $"Advertise '{address}': this address names no machine"
        );
        Require(
            !Endpoints.ParseAdvertised(address).TryFind(MultiaddrProtocol.Tcp, out var tcp) || tcp.Port != 0,
            $"Advertise '{address}': port 0 cannot be reached"
        );
    }

    private static void Require(bool holds, string what, params string[] options)
    {
        if (!holds)
        {
            throw new WetwareOptionsException(what) { Options = options };
        }
    }
}
