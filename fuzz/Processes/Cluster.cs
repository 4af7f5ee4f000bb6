using System.Diagnostics;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;

namespace Wetware.Fuzz.Processes;

/// <summary>The hosts of a cluster, including those added later, and the state that the cluster reports.</summary>
internal sealed class Cluster : IDisposable
{
    private static readonly TimeSpan s_dial = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(200);

    /// <summary>How long the members may take to recover after all hosts have started. Allows for a busy computer.</summary>
    private static readonly TimeSpan s_recovery = TimeSpan.FromSeconds(90);

    private readonly string _folder = Directory.CreateTempSubdirectory("ww-fuzz-").FullName;
    private readonly string[] _options;
    private readonly bool _hasSmallDisks;
    private readonly List<RealHost> _all = [];

    /// <param name="options">Further options of every node.</param>
    /// <param name="hasSmallDisks">Whether each host has a small disk in memory, which can be filled, if the system allows it.</param>
    /// <param name="hasLan">Whether each host has a network of its own, if the system allows it.</param>
    public Cluster(string[] options, bool hasSmallDisks = true, bool hasLan = true)
    {
        (_options, _hasSmallDisks) = (options, hasSmallDisks);
        Network = hasLan && Lan.IsPossible ? new Lan() : null;
    }

    /// <summary>Null if hosts cannot be disconnected here.</summary>
    public Lan? Network { get; }

    /// <summary>The build that new hosts run.</summary>
    public string[] Program { get; init; } = WwCommand.Program;

    /// <summary>The current hosts, in the order in which they were added.</summary>
    public List<RealHost> Hosts { get; } = [];

    /// <summary>The number of groups.</summary>
    public int Groups { get; private set; } = 1;

    /// <summary>Where clients find the nodes.</summary>
    public string[] Addresses => [.. Hosts.Select(static host => host.Address)];

    /// <summary>Adds a host and starts its node.</summary>
    /// <param name="hasClock">Whether its clock can be set.</param>
    /// <param name="descriptorsMax">The number of file descriptors of its node; 0 for the usual limit.</param>
    public RealHost Add(bool hasClock = false, int descriptorsMax = 0)
    {
        var host = AddSpare(descriptorsMax);
        host.Start(Addresses, hasClock);
        Hosts.Add(host);
        return host;
    }

    /// <summary>Adds a host whose node does not run, and which is not expected to be a member.</summary>
    public RealHost AddSpare(int descriptorsMax = 0)
    {
        var host = new RealHost(_all.Count, _folder, Network, _options, _hasSmallDisks)
        {
            DescriptorsMax = descriptorsMax,
            Program = Program,
        };
        _all.Add(host);
        return host;
    }

    public void Start(RealHost host, bool hasClock = false) => host.Start(Others(host), hasClock);

    public string[] Others(RealHost host) => [.. Addresses.Where(address => address != host.Address)];

    /// <summary>The status of group 1, as each host reports it.</summary>
    /// <exception cref="WetwareException">A host does not answer.</exception>
    private Task<GroupStatus[]> ViewsAsync() => Task.WhenAll(Hosts.Select(ViewAsync));

    /// <summary>Returns the host with the leader.</summary>
    public async Task<RealHost> LeaderAsync(CancellationToken cancellationToken)
    {
        var views = await SettledAsync(cancellationToken).ConfigureAwait(false);
        return Hosts[Array.FindIndex(views, static view => view.IsLeader)];
    }

    /// <summary>
    /// Waits until all nodes have the same leader, every host is a healthy member, there are no other members, and there are enough
    /// voters.
    /// </summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <param name="voters">The minimum number of voters; 0 means three, or the number of hosts if that is smaller.</param>
    public Task<GroupStatus[]> SettledAsync(CancellationToken cancellationToken, int voters = 0) =>
        UntilAsync(
            views =>
            {
                var nodes = views.Select(static view => view.Node).ToHashSet();
                return views.All(view =>
                    view.IsReady
                    && view.RepairsUpTo == LogIndex.Zero
                    && view.Leader == views[0].Leader
                    && nodes.Contains(view.Leader)
                    && nodes.SetEquals(view.Voters.Concat(view.Learners))
                    && view.Voters.Length >= (voters > 0 ? voters : Math.Min(Hosts.Count, 3))
                );
            },
            "the members have not recovered",
            cancellationToken
        );

    /// <summary>Waits until all nodes have applied the same entries and have the same state.</summary>
    public Task<GroupStatus[]> AgreedAsync(CancellationToken cancellationToken) =>
        UntilAsync(
            static views => views.All(view => view.Applied == views[0].Applied && view.Digest == views[0].Digest),
            "the nodes have different states",
            cancellationToken
        );

    /// <summary>Adds groups, and creates the queues of the clients in the last two.</summary>
    public async Task GrowAsync(int groups, string from, string to, CancellationToken stop)
    {
        await using var client = await ConnectAsync(Hosts[0]);
        await client.Session.Groups.GrowAsync(Groups = groups, 3, s_recovery, stop);
        await client.Session.Queues.Placed(QueuePlacement.In(new((ulong)groups))).OpenAsync(from, default, stop);
        await client.Session.Queues.Placed(QueuePlacement.In(new((ulong)groups - 1))).OpenAsync(to, default, stop);
    }

    public async Task<GroupId> GroupOfAsync(string queue, CancellationToken stop)
    {
        await using var client = await ConnectAsync(Hosts[0]);
        return (await client.Session.Queues.FindAsync(queue, stop)).Group;
    }

    /// <summary>
    /// Waits until all messages that transactions in other groups have published to a queue have arrived. It sends a last message from each
    /// group, which expires at once, and waits until the queue has dropped all of those.
    /// </summary>
    public async Task DeliveredAsync(string to, CancellationToken stop)
    {
        if (Groups == 1)
        {
            return;
        }

        await using var client = await ConnectAsync(Hosts[0]);
        var other = await client.Session.Queues.FindAsync(to, stop);
        var last = new PublishOptions { TimeToLive = TimeSpan.FromMilliseconds(1) };
        var groups = await client.Session.Groups.ListAsync(stop);
        foreach (var group in groups)
        {
            await client.Session.Queues.Transaction(group.Id).Delete("end").Publish(other, default, last).CommitAsync(stop);
        }

        for (var clock = Stopwatch.StartNew(); await other.StatsAsync(stop) is var stats && stats.Dropped < (ulong)groups.Count; )
        {
            await Task.Delay(clock.Elapsed < s_recovery ? s_interval : throw new ProcessFailure("the outbox is not delivered"), stop);
        }
    }

    /// <summary>Returns the messages of a queue in all their states.</summary>
    public async Task<List<int>> ReadAsync(string queue)
    {
        var client = await ConnectAsync(Hosts[0]).ConfigureAwait(false);
        await using var closing = client.ConfigureAwait(false);
        var (commands, numbers) = (client.Session.Queues.Commands, new List<int>());
        var id = (await client.Session.Queues.FindAsync(queue).ConfigureAwait(false)).Id;
        for (var from = 0UL; ; )
        {
            var answer = await commands.QueryAsync(QueueQuery.Scan(id, from, QueueLimits.ScanCountMax)).ConfigureAwait(false);
            if (answer.Entries.Count == 0)
            {
                return numbers;
            }

            numbers.AddRange(answer.Entries.Select(static entry => int.Parse(entry.Payload.Span)));
            from = answer.Next;
        }
    }

    /// <summary>The members and their states, as the leader reports them.</summary>
    public async Task<IReadOnlyList<MemberStatus>> MembersAsync()
    {
        var client = await WetwareClient
            .ConnectAsync(Addresses, WetwareClientOptions.Default with { Timeout = s_dial })
            .ConfigureAwait(false);
        await using var closing = client.ConfigureAwait(false);
        return await client.Session.Members.ListAsync().ConfigureAwait(false);
    }

    /// <summary>The last lines of each node's log.</summary>
    public string LastWords() => string.Join('\n', _all.Select(static host => host.LastWords()));

    public void Dispose()
    {
        _all.ForEach(static host => host.Dispose());
        Network?.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private static Task<WetwareClient> ConnectAsync(RealHost host) =>
        WetwareClient.ConnectAsync([host.Address], WetwareClientOptions.Default with { Timeout = s_dial });

    private static async Task<GroupStatus> ViewAsync(RealHost host)
    {
        var client = await ConnectAsync(host).ConfigureAwait(false);
        await using var closing = client.ConfigureAwait(false);
        using var limit = new CancellationTokenSource(s_dial);
        return (await client.Session.StatusAsync(limit.Token).ConfigureAwait(false))[0];
    }

    private async Task<GroupStatus[]> UntilAsync(Predicate<GroupStatus[]> holds, string otherwise, CancellationToken cancellationToken)
    {
        var seen = "";
        for (var clock = Stopwatch.StartNew(); clock.Elapsed < s_recovery; )
        {
            Hosts.ForEach(static host => host.RequireAlive());
            try
            {
                var views = await ViewsAsync().ConfigureAwait(false);
                if (holds(views))
                {
                    await RequirePlacedAsync(views, cancellationToken).ConfigureAwait(false);
                    return views;
                }

                seen = string.Join('\n', views.Select(Describe));
            }
            catch (Exception failure) when (failure is WetwareException or OperationCanceledException)
            {
                seen = failure.Message;
            }

            await Task.Delay(s_interval, cancellationToken).ConfigureAwait(false);
        }

        throw new ProcessFailure($"all hosts are running, but {s_recovery.TotalSeconds} s later {otherwise}:\n{seen}");
    }

    /// <exception cref="WetwareException">A group is still moving, or not all of its replicas are ready.</exception>
    private async Task RequirePlacedAsync(GroupStatus[] views, CancellationToken stop)
    {
        var replicas = new List<GroupStatus>();
        foreach (var host in Groups > 1 ? Hosts : [])
        {
            await using var client = await ConnectAsync(host);
            replicas.AddRange((await client.Session.StatusAsync(stop)).Skip(1));
            var groups = await client.Session.Groups.ListAsync(stop);

            // Each split adds a group.
            Groups = Math.Max(Groups, groups.Count);
            if (groups.FirstOrDefault(static group => group.IsMoving || !group.Down.IsEmpty) is { } late)
            {
                throw new WetwareException(
                    $"group {late.Id} is on [{string.Join(' ', late.Voters)}], not [{string.Join(' ', late.Wanted)}]"
                );
            }
        }

        if (
            replicas
                .GroupBy(static one => (one.Group, one.Applied))
                .Any(static same => same.DistinctBy(static one => one.Digest).Skip(1).Any())
        )
        {
            throw new ProcessFailure("replicas of a group have different states at one index");
        }

        if (replicas.Count(static replica => replica.IsReady) != (Groups - 1) * Math.Min(3, views.Length))
        {
            throw new WetwareException(string.Join('\n', replicas.Select(static replica => $"group {replica.Group}{Describe(replica)}")));
        }
    }

    private static string Describe(GroupStatus view) =>
        $"  {view.Node}: leader {view.Leader}, term {view.Term}, commit {view.Commit}, applied {view.Applied}, "
        + $"{(view.IsReady ? "ready" : "not ready")}, repairs up to {view.RepairsUpTo}, voters [{string.Join(' ', view.Voters)}], "
        + $"learners [{string.Join(' ', view.Learners)}]";
}
