using Wetware.Client;
using Wetware.Client.Identity;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Protocol.Health;
using Wetware.Protocol.Routing;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>
/// Drills in which certificates approach their expiry or expire, and are renewed in the way that 'ww auth renew' renews them.
/// </summary>
internal static class CertificateDrills
{
    private static readonly TimeSpan s_year = TimeSpan.FromDays(365);

    /// <summary>
    /// Every node warns 30 days before a certificate expires, even for a client that used only another node and has disconnected.
    /// </summary>
    public static async Task ExpiringCertificatesAsync(Drill drill)
    {
        using var authority = PeerKey.Create();
        drill.Validity = TimeSpan.FromDays(30) + TimeSpan.FromSeconds(30);
        drill.Close(authority);
        await drill.StartAsync(3);
        drill.Certify("client", "guest.pem");
        var guest = await VisitAsync(drill.Pick(drill.Nodes), "guest.pem");
        await Task.Delay(2_000);
        await drill.SettleAsync(seconds: 0);

        await drill.PickFollower().RestartAsync();
        await Task.Delay(31_000);
        foreach (var node in drill.Nodes)
        {
            Expect.That(await node.IsReadyAsync());
            await RequireAsync(node, ConditionKind.CertificateExpiring, "this node", "'ww auth renew'");
            await RequireAsync(node, ConditionKind.CertificateExpiring, $"{drill.Besides(node)[0].Id}", "'ww auth renew'");
            await RequireAsync(node, ConditionKind.CertificateExpiring, $"{guest}", "--clients");
        }

        drill.Validity = s_year;
        await drill.ServeAsync(Drill.Planned, () => RenewAsync(drill, static _ => true));
        await drill.SettleAsync(seconds: 3);
    }

    /// <summary>All certificates have expired, so the nodes refuse each other and the operator.</summary>
    public static async Task ExpiredClusterAsync(Drill drill)
    {
        using var authority = PeerKey.Create();
        drill.HasTrouble = true;
        drill.Validity = TimeSpan.FromDays(31);
        drill.Close(authority);
        await drill.StartAsync(3, groups: 2);
        var admin = drill.Session.Account.Peer;

        // A node replicates a client's certificate in its next round, a second later. The month must not pass before that.
        await Expect.UntilAsync(4, () => KnowsAsync(drill, drill.Nodes.First(node => node.Peer != drill.Session.Peer), admin));
        await drill.Client.DisposeAsync();
        var restarts = drill.Coin();
        foreach (var host in drill.Nodes.Select(static node => node.Host))
        {
            await (restarts ? host.StopAsync() : Task.CompletedTask);
        }

        foreach (var host in drill.Nodes.Select(static node => node.Host).Append(drill.Cluster.Self))
        {
            host.StepClock(TimeSpan.FromDays(32));
        }

        drill.Nodes.FindAll(_ => restarts).ForEach(static node => node.Host.Start());
        await Task.Delay(25_000);
        foreach (var node in drill.Nodes)
        {
            await RequireAsync(node, ConditionKind.CertificateExpired, "this node", "'ww auth renew'");
            await RequireAsync(node, ConditionKind.NoLeader, "", "'ww auth renew'");
            await RequireNoRemovalAsync(node);
        }

        Expect.Says($"ww auth renew {admin}", (await Expect.FailureOfAsync(drill.ConnectAsync(drill.Nodes[0])))?.Message);
        drill.Validity = s_year;
        await Expect.WithinAsync(15, RenewAsync(drill, static holder => holder.IsNode));
        foreach (var node in drill.Nodes)
        {
            await Expect.UntilAsync(20, node.IsReadyAsync);

            // Gossip may not have announced the leader yet.
            var down = (await node.GetConditionsAsync()).Where(static one => one.Kind == ConditionKind.VoterDown);
            Expect.That(down.All(one => !drill.NodeOf(one.Replica).Leads), $"that {node} does not report its leader as down");
            await RequireAsync(node, ConditionKind.CertificateExpired, $"{admin}", "'ww auth renew PEER'");
        }

        await RenewAsync(drill, holder => holder.Peer == admin);
        drill.Client = await drill.ConnectAsync(drill.Pick(drill.Nodes));

        // The month has passed in one step of the clocks. The cluster reports that as ClockGap, or as ClockSkew if a leader was running
        // during the step.
        foreach (var node in drill.Nodes)
        {
            await Expect.PassesAsync(30, async () =>
                Expect.Same(
                    [],
                    (await node.GetConditionsAsync())
                        .Where(static one =>
                            one is { Severity: > ConditionSeverity.Info, Kind: not (ConditionKind.ClockGap or ConditionKind.ClockSkew) }
                        )
                        .Select(static one => one.Message)
                )
            );
            await RequireNoRemovalAsync(node);
        }
    }

    /// <summary>The other members continue without a member whose certificate has expired, and do not advise its removal.</summary>
    public static async Task ExpiredMemberAsync(Drill drill)
    {
        using var authority = PeerKey.Create();
        drill.HasTrouble = true;
        drill.Close(authority);
        await drill.StartAsync(2);
        drill.Validity = TimeSpan.FromSeconds(15);
        var late = await drill.AddAsync();
        drill.Validity = s_year;
        await Expect.UntilAsync(10, () => late.Votes);
        await drill.ServeAsync(Drill.Failover, static () => Task.Delay(35_000));
        foreach (var node in drill.Nodes)
        {
            await RequireAsync(node, ConditionKind.CertificateExpired, node == late ? "this node" : $"{late.Id}", "'ww auth renew'");
            await RequireNoRemovalAsync(node);
        }

        await drill.ServeAsync(Drill.Planned, () => RenewAsync(drill, static holder => holder.IsNode));
        await drill.SettleAsync(seconds: 30);
    }

    /// <summary>A detached program outlives the node that has started it, and depends on that node's certificate.</summary>
    public static async Task FormerOwnerAsync(Drill drill)
    {
        using var authority = PeerKey.Create();
        drill.Close(authority);
        await drill.StartAsync(3);
        drill.Validity = TimeSpan.FromSeconds(30);
        var owner = await drill.AddAsync();
        drill.Validity = s_year;
        await owner.Host.RunAsync(static async node =>
        {
            await node.Session.Programs.StartAsync(new("each") { Query = "" }, ServiceLoad.Module());
            return await node.Session.Programs.WhenStartedAsync("each");
        });
        await drill.Session.Members.RemoveAsync(owner.Id, Drill.Timeout);
        await owner.Host.StopAsync();
        drill.Nodes.Remove(owner);
        await Task.Delay(5_000);
        await RequireAsync(drill.Pick(drill.Nodes), ConditionKind.CertificateExpiring, $"{owner.Peer}", "--clients");

        await RenewAsync(drill, static _ => true);
        await Task.Delay(30_000);
        await drill.PickFollower().RestartAsync();
        await drill.SettleAsync();
        await Expect.UntilAsync(10, async () =>
            (await drill.Session.Programs.GetAsync("each")).Instances.Count(static one => one.State == ProgramState.Running) == 3
        );
    }

    /// <summary>
    /// Certificates last 35 seconds. They are renewed ten times, and the authority is rotated twice, while all services are in use. One
    /// node and its clients run throughout, and lose nothing. The other nodes restart, crash, and miss a renewal or a rotation.
    /// </summary>
    public static async Task RenewalsAsync(Drill drill)
    {
        using PeerKey first = PeerKey.Create(),
            second = PeerKey.Create(KeyKind.Ed25519),
            third = PeerKey.Create();
        var interval = TimeSpan.FromSeconds(20);
        drill.HasTrouble = true;
        drill.Validity = TimeSpan.FromSeconds(35);
        drill.Close(first);
        drill.AddMachine();
        await drill.StartAsync(3, groups: 2, isSettled: false);
        var steady = drill.Nodes.Single(node => node.Peer == drill.Session.Peer);
        var oldest = new Dictionary<DrillNode, byte[]>();
        foreach (var node in drill.Nodes)
        {
            oldest[node] = await node.Host.RunAsync(static _ => File.ReadAllBytesAsync(IdentityFile.CertificateOf(Drill.KeyFile)));
        }

        await using (var load = await ServiceLoad.StartAsync(drill, steady))
        {
            for (var round = 1; round <= 10; round++)
            {
                drill.Cluster.Log($"renewal {round}");
                var pause = Task.Delay(interval);
                var victim = drill.Pick(drill.Besides(steady));
                var successor = round switch
                {
                    3 => second,
                    7 => third,
                    _ => null,
                };
                await drill.ServeAsync(Drill.Failover, () => RoundAsync(victim, missesIt: round == 3 || drill.Coin(), successor, load));
                await load.CheckAsync(victim);
                await drill.ServeAsync(Drill.Planned, () => pause);
            }

            drill.Validity = s_year;
            await RenewAsync(drill, static _ => true);
            await load.CheckAsync(steady);
            Expect.Equal(0, drill.Nodes.Sum(node => node.CountLogged($"node {steady.Id} is declared dead")));
        }

        // Restore the original certificate files, as happens when they come from a read-only volume.
        await Task.Delay(1_000);
        foreach (var node in drill.Nodes)
        {
            node.Host.Kill();
            node.BeforeStart = () => File.WriteAllBytes(IdentityFile.CertificateOf(Drill.KeyFile), oldest[node]);
            node.Host.Start();
        }

        await drill.SettleAsync(seconds: 40);
        await Expect.PassesAsync(20, () => ServiceLoad.RequireProgramsAsync(drill));
        if (drill.Coin())
        {
            await drill.RestoreAsync(await steady.BackUpAsync());
            await Expect.PassesAsync(30, () => ServiceLoad.RequireProgramsAsync(drill));
        }

        await drill.Session.Programs.RemoveAsync(ServiceLoad.Singleton);
        await drill.Session.Programs.RemoveAsync(ServiceLoad.Each);
        foreach (var recurring in await drill.Session.Recurring.ListAsync())
        {
            await drill.Session.Recurring.RemoveAsync(recurring.Definition.Name);
        }

        async Task RoundAsync(DrillNode victim, bool missesIt, PeerKey? successor, ServiceLoad load)
        {
            var former = drill.Authority!;
            await (missesIt ? StopAsync(victim) : Task.CompletedTask);
            if (successor is not null)
            {
                await drill.Session.Members.RevokeAsync(MembershipCertificate.Succeed(former, drill.Options.Namespace, successor));
                drill.Authority = successor;
            }

            await RenewAsync(drill, holder => holder.Peer != load.FileClient, steady);
            await load.RenewFileAsync();
            if (successor is not null)
            {
                await drill.Session.Members.RevokeAsync(MembershipCertificate.Revoke(successor, drill.Options.Namespace, former.Peer));
            }

            await (missesIt ? Task.CompletedTask : StopAsync(victim));
            victim.Host.Start();
            await Expect.UntilAsync(10, victim.IsReadyAsync);
        }

        Task StopAsync(DrillNode node)
        {
            if (drill.Coin())
            {
                return node.Host.StopAsync();
            }

            node.Host.Kill();
            return Task.CompletedTask;
        }
    }

    /// <summary>
    /// A node that has missed a change of the authority at first refuses its peers, so it does not log in to them. Once a peer lists its
    /// new process, calls through that peer reach it, although a dial has just failed.
    /// </summary>
    public static async Task ReturnWithoutLoginAsync(Drill drill)
    {
        using var former = PeerKey.Create();
        using var successor = PeerKey.Create();
        drill.HasTrouble = true;
        drill.Close(former);
        await drill.StartAsync(3);
        var absent = drill.PickFollower();
        var caller = drill.Besides(absent, drill.Leader).Single();
        await drill.ReconnectAsync(caller);
        absent.Host.Kill();
        await drill.Session.Members.RevokeAsync(MembershipCertificate.Succeed(former, drill.Options.Namespace, successor));
        drill.Authority = successor;
        await RenewAsync(drill, static _ => true, caller);

        // Each failed dial doubles the pause before the next.
        for (var call = 0; call < 40; call++)
        {
            await Task.Delay(100);
            await Expect.ThrowsAsync<WetwareException>(DialAsync());
        }

        absent.Host.Start();
        await Expect.UntilAsync(10, absent.IsReadyAsync);
        var server = absent.Host.Node!.Server;
        await Expect.UntilAsync(3, () =>
            caller.Host.RunAsync(own => own.Session.QueryAsync(Query.All).AnyAsync(one => one.Server == server).AsTask())
        );
        await caller.Host.RunAsync(own => own.Session.Anchors.StoreAsync($"/{absent.Peer}/back", new byte[1]));
        await drill.SettleAsync();

        Task DialAsync() =>
            caller.Host.RunAsync(own => own.Running!.Layers.Access.Pool.GetAsync(absent.Peer, [Endpoints.ParseDial(absent.Address)]));
    }

    /// <summary>
    /// Renews the chosen certificates through one node. Each renewal must succeed, or stay pending if its holder is a node that is down.
    /// </summary>
    private static async Task RenewAsync(Drill drill, Func<CertificateHolder, bool> isChosen, DrillNode? through = null)
    {
        var authority = drill.Authority!;
        var options = CertificateRenewal.LogInAs(authority, WetwareClientOptions.Default);
        await using var client = await WetwareClient.ConnectAsync([(through ?? drill.Pick(drill.Nodes)).Address], options);
        var renewal = new CertificateRenewal(client, options.Timeout);
        var holders = await renewal.ListAsync(default);
        Expect.Same(
            drill.Nodes.Select(static node => $"{node.Peer}"),
            holders.Where(static one => one.IsNode).Select(static one => $"{one.Peer}")
        );
        var outcomes = await renewal.DeliverAsync([.. holders.Where(isChosen).Select(Sign)], holders, default);
        foreach (var (peer, outcome) in outcomes)
        {
            var isDown = drill.Nodes.Exists(node => node.Peer == peer && !node.Host.IsRunning);
            Expect.Equal(isDown ? RenewalState.Pending : RenewalState.Renewed, outcome.State, $"{outcome}");
        }

        MembershipCertificate Sign(CertificateHolder holder)
        {
            var roles = holder.Certificate?.Roles ?? [MembershipCertificate.NodeRole];
            var bytes = MembershipCertificate.Issue(
                authority,
                options.Namespace,
                holder.Peer,
                DateTimeOffset.UtcNow + drill.Validity,
                roles
            );
            Expect.That(MembershipCertificate.TryRead(bytes, options.Namespace, out var certificate));
            return certificate;
        }
    }

    private static async Task<bool> KnowsAsync(Drill drill, DrillNode node, PeerId peer)
    {
        var options = CertificateRenewal.LogInAs(drill.Authority!, WetwareClientOptions.Default);
        await using var client = await WetwareClient.ConnectAsync([node.Address], options);
        var holders = await new CertificateRenewal(client, options.Timeout).ListAsync(default);
        return holders.Any(holder => holder.Peer == peer);
    }

    private static async Task<PeerId> VisitAsync(DrillNode node, string identity)
    {
        await using var client = await WetwareClient.ConnectAsync([node.Address], new() { IdentityFile = identity });
        return client.Session.Account.Peer;
    }

    private static Task RequireAsync(DrillNode node, ConditionKind kind, string subject, string remedy) => Expect.PassesAsync(3, async () =>
        {
            var all = await node.GetConditionsAsync();
            var found = all.FirstOrDefault(one => one.Kind == kind && one.Message.Contains(subject, StringComparison.Ordinal));
            Expect.That(found is not null, $"{kind} for '{subject}' on {node}, among {string.Join("; ", all)}");
            Expect.Says(remedy, found.Remedy);
        });

    private static async Task RequireNoRemovalAsync(DrillNode node)
    {
        var advice = (await node.GetConditionsAsync()).Select(static one => $"{one.Message}; {one.Remedy}");
        Expect.Same(
            [],
            advice
                .Concat(node.Messages.Select(static one => one.Text))
                .Where(static text =>
                    text.Contains("member remove", StringComparison.Ordinal)
                    || text.Contains(" recover ", StringComparison.Ordinal)
                    || text.Contains("recovery.md", StringComparison.Ordinal)
                )
        );
    }
}
