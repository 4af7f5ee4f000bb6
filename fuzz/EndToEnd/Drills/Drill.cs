using System.Runtime.CompilerServices;
using Wetware.Client;
using Wetware.Client.Identity;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Host;
using Wetware.Host.Backup;
using Wetware.Protocol;
using Wetware.Protocol.Health;
using Wetware.Protocol.Members;
using Wetware.Testing;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>A cluster on which an operator follows the manual, and whose state afterwards is known exactly.</summary>
internal sealed class Drill(SimulatedCluster cluster)
{
    /// <summary>
    /// The maximum seconds that a call may take during a planned change of the cluster. <c>Failover</c> is the limit after the loss of a
    /// node.
    /// </summary>
    public const double Planned = 3;
    public const double Failover = 8;

    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    public const string KeyFile = $"{DrillNode.Folder}/identity.pem";

    private Prng _random = new(cluster.Seed);

    public SimulatedCluster Cluster => cluster;

    public ref Prng Random => ref _random;

    /// <summary>The options for nodes that are added from here on.</summary>
    public WetwareOptions Options { get; set; } =
        WetwareOptions.Default with
        {
            DataFolder = DrillNode.Folder,
            IsIsolated = true,
            Open = true,
            Insecure = true,
            PoisonsBuffers = true,
            Release = Release.Current with { Commit = "" },
        };

    /// <summary>The key that signs the next certificates; null in an open cluster.</summary>
    public PeerKey? Authority { get; set; }

    /// <summary>How long newly issued certificates are valid.</summary>
    public TimeSpan Validity { get; set; } = TimeSpan.FromDays(365);

    /// <summary>The nodes that are to be the members when the cluster has settled.</summary>
    public List<DrillNode> Nodes { get; } = [];

    public WetwareClient Client
    {
        get => field ?? throw new InvalidOperationException("the drill has no cluster yet");
        set;
    }

    public WetwareSession Session => Client.Session;

    public Traffic Traffic { get; } = new();

    public Marks Marks { get; } = new();

    public DrillNode Leader => Nodes.Find(static node => node.Leads) ?? throw new Violation("no node leads");

    public DrillNode Learner => Nodes.Find(static node => !node.Votes) ?? throw new Violation("all nodes vote");

    /// <summary>The number of connection attempts that clients have made.</summary>
    public int Dials => cluster.Self.Computer.LastPort;

    /// <summary>
    /// Whether the drill deliberately loses a disk or a majority, or has a node refused. If false, a warning about any of these is a false
    /// alarm.
    /// </summary>
    public bool HasTrouble { get; set; }

    /// <summary>The number of voters in each placement group.</summary>
    public int Replicas { get; set; } = 3;

    /// <summary>The health conditions that the drill has seen outside a <c>DrillNode</c>'s own list, such as a client's outage.</summary>
    public HashSet<(ConditionKind Kind, string Remedy)> Seen { get; } = [];

    public void Note(IEnumerable<HealthCondition> conditions) => Seen.UnionWith(conditions.Select(static one => (one.Kind, one.Remedy)));

    public bool Coin() => _random.Chance(0.5);

    public T Pick<T>(params IEnumerable<T> choices) => choices.MinBy(_ => _random.Next())!;

    public DrillNode PickFollower() => Pick(Nodes.Where(static node => node is { Votes: true, Leads: false }));

    public DrillNode PickVoter() => Coin() ? Leader : PickFollower();

    public DrillNode NodeOf(NodeId id) => Nodes.Single(node => node.Id == id);

    public List<DrillNode> Besides(params DrillNode[] some) => [.. Nodes.Except(some)];

    public async Task<GroupInfo> GroupAsync(ulong id) => (await Session.Groups.ListAsync()).Single(group => group.Id.Value == id);

    /// <summary>
    /// Makes the cluster a closed one: nodes and clients that are added from here on use TLS, and get certificates from the authority.
    /// </summary>
    public void Close(PeerKey authority)
    {
        Options = Options with { Open = false, Insecure = false, Authority = authority.Peer.ToString() };
        Authority = authority;
        Certify("admin");
    }

    /// <summary>
    /// Issues a certificate with the role for a key file on the calling simulated host. Creates the key if it is missing.
    /// </summary>
    public void Certify(string role, string file = KeyFile)
    {
        Directory.CreateDirectory(DrillNode.Folder);
        using var key = IdentityFile.LoadOrCreate(file, KeyKind.Ecdsa);
        var certificate = MembershipCertificate.Issue(Authority!, Options.Namespace, key.Peer, DateTimeOffset.UtcNow + Validity, [role]);
        File.WriteAllText(IdentityFile.CertificateOf(file), Convert.ToBase64String(certificate));
    }

    public void AddMachine() => Options = Options with { Machines = [new(Tally.Name, static () => new Tally(new(0, default, false)))] };

    /// <summary>Founds the cluster, with a queue in each group.</summary>
    public async Task StartAsync(int nodes, int groups = 1, bool isSettled = true)
    {
        Options = Options with { SnapshotEntries = Pick(20UL, 100_000UL) };
        while (Nodes.Count < nodes)
        {
            await AddAsync();
        }

        Client = await ConnectAsync(Pick(Nodes));
        await Expect.WithinAsync(10, Session.Groups.GrowAsync(groups + Options.Machines.Count, Replicas, Timeout));
        await Traffic.OpenAsync(Session);
        await (isSettled ? SettleAsync() : Expect.UntilAsync(10, () => Nodes.TrueForAll(static node => node.Votes)));
    }

    /// <summary>Starts a node that joins through one member.</summary>
    public DrillNode Launch(WetwareOptions? options = null) =>
        new(
            this,
            (options ?? Options) with
            {
                Join = Nodes.Count == 0 ? [] : [Pick(Nodes.Where(static node => node.Host.IsRunning)).Address],
                FoundAfter = Nodes.Count == 0 ? TimeSpan.Zero : Options.FoundAfter,
            }
        )
        {
            BeforeStart = Authority is null ? null : () => Certify(MembershipCertificate.NodeRole),
        };

    public async Task<DrillNode> AddAsync(WetwareOptions? options = null)
    {
        var node = Launch(options);
        Nodes.Add(node);
        await Expect.UntilAsync(10, node.IsReadyAsync);
        Expect.Equal(0, node.CountLogged("takes no locks"));
        node.Options = node.Options with { FoundAfter = Options.FoundAfter };
        return node;
    }

    public Task<WetwareClient> ConnectAsync(DrillNode node, double outageSeconds = 30) =>
        WetwareClient.ConnectAsync(
            [node.Address],
            new()
            {
                Insecure = Options.Insecure,
                IdentityFile = Authority is null ? null : KeyFile,
                OutageMax = TimeSpan.FromSeconds(outageSeconds),
            }
        );

    public async Task ReconnectAsync(DrillNode node)
    {
        await Client.DisposeAsync();
        Client = await ConnectAsync(node);
    }

    /// <summary>Loses all disks, and restores a backup on the first node.</summary>
    public async Task RestoreAsync(byte[] backup)
    {
        Nodes.ForEach(static node => node.LoseDisk());
        Nodes.RemoveRange(1, Nodes.Count - 1);
        Nodes[0].BeforeStart = () =>
        {
            File.WriteAllBytes("backup", backup);
            Expect.Same([], Verifier.Verify("backup").Problems);
            Restorer.Restore("backup", Options);
            if (Authority is not null)
            {
                Certify(MembershipCertificate.NodeRole);
            }
        };
        Nodes[0].Host.Start();
        await Expect.UntilAsync(10, Nodes[0].IsReadyAsync);
        await ReconnectAsync(Nodes[0]);
    }

    /// <summary>Cuts a node off from the members, but not from clients.</summary>
    public void Isolate(DrillNode node)
    {
        foreach (var other in Besides(node))
        {
            cluster.Cut(node.Host, other.Host);
            cluster.Cut(other.Host, node.Host);
        }
    }

    /// <summary>Runs a step while a client uses all groups. Fails if any call takes longer than <c>seconds</c>.</summary>
    public async Task ServeAsync(double seconds, Func<Task> step)
    {
        var running = step();
        do
        {
            await Expect.WithinAsync(seconds, Traffic.SendAsync(Session));
        } while (await Task.WhenAny(running, Task.Delay(400)) != running);

        await running;
    }

    /// <summary>
    /// Waits for the <see cref="SteadyState"/>. By default, it expects as many voters as a cluster of this size chooses by itself.
    /// </summary>
    public async Task SettleAsync(int? voters = null, double seconds = 20, [CallerLineNumber] int line = 0)
    {
        cluster.Log($"settles at line {line}");
        var state = new SteadyState(
            this,
            voters ?? (Nodes.Count(static node => node.Options.Votes) is var count && count < 3 ? count : Math.Min(7, (count - 1) | 1))
        );
        await Expect.PassesAsync(seconds, state.CheckAsync);
    }
}
