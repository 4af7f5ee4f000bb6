using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Core.Multiformats;
using Wetware.Host.Backup;
using Wetware.Host.Tests.Admission;
using Wetware.Host.Tests.Hosting;
using Wetware.Host.Tests.Processes;
using Wetware.Protocol.Changes;
using Wetware.Protocol.Crawls;
using Wetware.Protocol.Health;
using Wetware.Testing;
using Wetware.Testing.Deterministic.Scenarios;

namespace Wetware.Host.Tests.Services;

/// <summary>What a change would do, and the refusal of a dangerous one.</summary>
[Simulated]
public sealed class AssessmentTests : IAsyncDisposable
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(60);

    private readonly TestCluster _cluster = new();

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task A_revocation_that_ends_the_majority_is_refused()
    {
        await using var one = await _cluster.StartClosedAsync("one");
        await using var two = await _cluster.StartClosedAsync("two", one);
        var three = await _cluster.StartClosedAsync("three", one);
        await one.UntilVotersAsync(3);
        Assert.False((await one.Session.DryRun.RevokeAsync(Revoke(two.Peer))).IsDangerous);

        var down = three.Peer;
        await three.DisposeAsync();
        await RefusedAsync(one.Session.Members.RevokeAsync(Revoke(two.Peer)), "group 1 would lose its majority");
        await one.Session.Members.RevokeAsync(Revoke(down));
        await two.Session.Keys.PutAsync("still", "served"u8.ToArray());
    }

    [Fact]
    public async Task A_revocation_lists_what_depends_on_the_key()
    {
        await using var node = await _cluster.StartClosedAsync("one");
        var (file, peer) = _cluster.Identity("owner", "shop");
        await node.Session.Members.SetPolicyAsync($"[peer.{peer}]\nall = true");
        await PolicyTests.UntilPolicyAsync(node);
        await using var owner = await ClosedNodes.ConnectAsync(node, file);
        await owner.Session.Programs.StartAsync(new("job") { Grants = ["queues"] }, Roms.Load("service"));
        await owner.Session.Blobs.PinAsync(await owner.Session.Blobs.CacheAsync(new MemoryStream([1])), 1);
        var crawl = await owner.Session.Crawls.StartAsync(new CrawlRequest(["http://127.0.0.1:9/"]));
        await owner.Session.Queues.OpenAsync("reports");
        await owner.Session.Recurring.SetAsync(
            new()
            {
                Name = "daily",
                Queue = "reports",
                Cron = "@daily",
            }
        );
        await node.Session.Recurring.SetAsync(
            new()
            {
                Name = "of the node",
                Queue = "reports",
                Cron = "@daily",
            }
        );

        var revocation = await node.Session.DryRun.RevokeAsync(Revoke(peer));
        Assert.Equal(
            [$"crawl {crawl}", $"peer {peer}", $"peer {peer}", "policy", "program job", "recurring daily"],
            revocation.Effects.Select(Subject).Order()
        );
        Assert.False(revocation.IsDangerous);
        var policy = await node.Session.DryRun.SetPolicyAsync($"[peer.{peer}]\ndetach = true\nprocesses = true");
        Assert.EndsWith("restarts, and its owner loses queues", policy.Effects[0].Message, StringComparison.Ordinal);
        Assert.Equal("recurring daily", policy.Effects[1].Subject);
        var keeping = await node.Session.DryRun.SetPolicyAsync($"[peer.{peer}]\nqueues.publish = 'reports'");
        Assert.DoesNotContain("recurring daily", keeping.Effects.Select(Subject));

        // The node, the client and its program all have certificates of the first key.
        using var next = PeerKey.Create();
        await node.Session.Members.RevokeAsync(MembershipCertificate.Succeed(_cluster.Authority, "ww", next));
        var end = MembershipCertificate.Revoke(next, "ww", _cluster.Authority.Peer);
        var subjects = (await node.Session.DryRun.RevokeAsync(end)).Effects.Select(Subject).ToHashSet();
        Assert.Superset(
            new HashSet<string> { "group 1", $"member {NodeName.Of(node.Peer)}", $"peer {peer}", "program job", "recurring daily" },
            subjects
        );
        await RefusedAsync(node.Session.Members.RevokeAsync(end), "would lose its majority");
        await owner.Session.Keys.PutAsync("still", "admitted"u8.ToArray());
    }

    [Fact]
    public async Task A_member_is_not_removed_with_a_folder_in_use_or_the_last_copy_of_a_blob()
    {
        await using var one = await _cluster.StartClosedAsync("one");
        await using var two = await _cluster.StartClosedAsync("two", one);
        await one.UntilVotersAsync(2);
        var (session, old) = (one.Session, two.Groups[0].Node);
        await session.Programs.StartAsync(
            new("store")
            {
                Arguments = ["count"],
                FolderBytes = 1 << 20,
                Node = $"{two.Peer}",
            },
            Roms.Load("service")
        );
        await Eventually.TrueAsync(async () => (await session.DryRun.RemoveProgramAsync("store")).IsDangerous);
        Assert.Contains("program store", (await session.Members.CanStopAsync(old)).Assessment.Effects.Select(Subject));
        await RefusedAsync(session.Members.RemoveAsync(old, s_patience), "the only copy of a private folder of program 'store'");

        // The program moves, and its data stays behind. Sooner or later, a blob has its only copy there too.
        await session.Programs.UpdateAsync("store", spec => spec with { Node = $"{one.Peer}" });
        for (byte content = 0; Critical(await session.DryRun.RemoveMemberAsync(old)).Count < 2; content++)
        {
            await session.Blobs.PinAsync(await session.Blobs.CacheAsync(new MemoryStream([content])), 1);
        }

        await RefusedAsync(session.Members.RemoveAsync(old, s_patience), "the only copy of blob");
        Assert.Equal(["program store"], (await session.Members.DrainAsync(old, s_patience)).Effects.Select(Subject));
        Assert.False((await session.Members.CanStopAsync(old)).CanStop);
        await RefusedAsync(session.Members.RemoveAsync(old, s_patience), "which no longer runs there");
        await session.Members.Forced.RemoveAsync(old, s_patience);
        Assert.Single(await session.Members.ListAsync());
    }

    [Fact]
    public async Task A_dead_member_with_a_folder_is_removed_only_by_force()
    {
        await using var one = await _cluster.StartClosedAsync("one");
        await using var two = await _cluster.StartClosedAsync("two", one);
        await using var three = await _cluster.StartClosedAsync("three", one);
        await one.UntilVotersAsync(3);
        var (session, old) = (one.Session, three.Groups[0].Node);
        await session.Programs.StartAsync(
            new("store")
            {
                Arguments = ["count"],
                FolderBytes = 1 << 20,
                Node = $"{three.Peer}",
            },
            Roms.Load("service")
        );
        await Eventually.TrueAsync(async () => (await session.DryRun.RemoveProgramAsync("store")).IsDangerous);
        await three.DisposeAsync();

        Assert.Contains("program store", (await session.DryRun.RemoveMemberAsync(old)).Effects.Select(Subject));
        await RefusedAsync(session.Members.RemoveAsync(old, s_patience), "--force");
        await session.Members.Forced.RemoveAsync(old, s_patience);
        Assert.Equal(2, (await session.Members.ListAsync()).Count);
    }

    [Fact]
    public async Task An_empty_private_folder_is_a_warning_and_needs_no_force()
    {
        await using var one = await _cluster.StartClosedAsync("one");
        await using var two = await _cluster.StartClosedAsync("two", one);
        await one.UntilVotersAsync(2);
        var (session, old) = (one.Session, two.Groups[0].Node);
        await session.Programs.StartAsync(new("store") { FolderBytes = 1 << 20, Node = $"{two.Peer}" }, Roms.Load("service"));
        await session.Programs.WhenStartedAsync("store");

        foreach (var assessing in new[] { session.DryRun.RemoveMemberAsync(old), session.DryRun.RevokeAsync(Revoke(two.Peer)) })
        {
            var effect = Assert.Single((await assessing).Effects, static effect => effect.Subject == "program store");
            Assert.Equal(ConditionSeverity.Warning, effect.Severity);
            Assert.Contains("has an empty private folder", effect.Message, StringComparison.Ordinal);
        }

        Assert.Equal(["program store"], (await session.Members.DrainAsync(old, s_patience)).Effects.Select(Subject));
        Assert.True((await session.Members.CanStopAsync(old)).CanStop);
        await session.Members.RemoveAsync(old, s_patience);
    }

    [Fact]
    [NeedsVirtualTime]
    [Long]
    public async Task A_recovery_names_the_folder_that_has_a_private_folder_or_a_blob_and_health_names_the_old_node()
    {
        Cid blob;
        await using (var one = await _cluster.StartClosedAsync("one"))
        {
            await using var two = await _cluster.StartClosedAsync("two", one);
            await one.UntilVotersAsync(2);
            var (session, other) = (one.Session, two.Groups[0].Node);
            await session.Programs.StartAsync(
                new("store")
                {
                    Arguments = ["count"],
                    FolderBytes = 1 << 20,
                    Node = $"{two.Peer}",
                },
                Roms.Load("service")
            );
            await Eventually.TrueAsync(async () => (await session.DryRun.RemoveProgramAsync("store")).IsDangerous);
            byte content = 0;
            do
            {
                blob = await two.Session.Blobs.CacheAsync(new MemoryStream([content++]));
                await two.Session.Blobs.PinAsync(blob, 1);
            } while (Critical(await session.DryRun.RemoveMemberAsync(other)).Count < 2);
        }

        var (kept, lost) = (Path.Combine(_cluster.Folder, "one"), Path.Combine(_cluster.Folder, "two"));

        // The graceful stop has handed the blob over. After a crash, only the other folder would have it.
        Assert.True(File.Exists(Path.Combine(kept, "blobs", $"{blob}.held")));
        Array.ForEach(Directory.GetFiles(Path.Combine(kept, "blobs"), $"{blob}*"), File.Delete);
        using (var recovery = ClusterRecovery.Open(kept, null, "ww"))
        {
            recovery.Include(lost);
            var losses = recovery.Assess().Effects.Where(static effect => effect.Kind == EffectKind.DataLost).ToList();
            var folder = Assert.Single(losses, static effect => effect.Subject == "program store");
            var path = Assert.Single(Directory.GetDirectories(Path.Combine(lost, "programs")));
            Assert.Equal($"the private folder {path} of program 'store' is not recovered", folder.Message);
            Assert.Contains(Path.Combine(kept, "programs"), folder.Remedy, StringComparison.Ordinal);

            var blobs = Assert.Single(losses, static effect => effect.Subject == "blobs");
            Assert.EndsWith($"pinned blobs that {lost} has", blobs.Message, StringComparison.Ordinal);
            foreach (var file in Directory.GetFiles(Path.Combine(lost, "blobs")))
            {
                File.Copy(file, Path.Combine(kept, "blobs", Path.GetFileName(file)), overwrite: true);
            }

            Assert.DoesNotContain("blobs", recovery.Assess().Effects.Select(Subject));
            recovery.Run();
        }

        await using var recovered = await _cluster.StartClosedAsync("one");
        await recovered.Session.Blobs.GetAsync(blob, Stream.Null);
        await recovered.Session.Programs.StartAsync(new("each"), Roms.Load("service"));

        // The operator starts the old folder by mistake.
        await using var old = await _cluster.StartClosedAsync("two", recovered);
        await Task.Delay(TimeSpan.FromSeconds(60));
        var blocked = Assert.Single(recovered.Conditions, static condition => condition.Kind == ConditionKind.ProgramBlocked);
        Assert.Contains("'store' does not run: its node has the data of another cluster", blocked.Message, StringComparison.Ordinal);
        Assert.Single((await recovered.Session.Programs.GetAsync("each")).Instances);
    }

    [Fact]
    public async Task A_mistyped_id_a_misspelt_role_and_the_last_operator_are_warnings()
    {
        await using var node = await _cluster.StartClosedAsync("one");
        await node.Session.Members.SetPolicyAsync("[role.shop]\nview = true");
        var (file, admin) = _cluster.Identity("ops", "admin", "shop");
        await using var client = await ClosedNodes.ConnectAsync(node, file);
        var dry = client.Session.DryRun;

        await WarnsAsync(dry.RevokeAsync(Revoke(_cluster.Identity("unseen").Peer)), "the cluster knows no certificate of peer");
        await WarnsAsync(dry.RevokeAsync(Revoke(admin)), "is the only operator");
        await WarnsAsync(dry.SetPolicyAsync("[role.shpo]\nview = true"), "no section [role.shop], and 1 known clients");

        static async Task WarnsAsync(Task<Assessment> assessing, string what) =>
            Assert.Contains(
                what,
                Assert.Single((await assessing).Effects, static one => one.Severity > ConditionSeverity.Info).Message,
                StringComparison.Ordinal
            );
    }

    [Fact]
    [NeedsVirtualTime]
    public async Task A_revoked_voter_is_a_warning_until_it_is_removed()
    {
        await using var one = await _cluster.StartClosedAsync("one");
        await using var two = await _cluster.StartClosedAsync("two", one);
        await using var three = await _cluster.StartClosedAsync("three", one);
        await one.UntilVotersAsync(3);
        var revoked = three.Groups[0].Node;
        await one.Session.Members.RevokeAsync(Revoke(three.Peer));
        await Task.Delay(TimeSpan.FromSeconds(30));

        var down = Assert.Single(two.Conditions, static condition => condition.Kind == ConditionKind.VoterDown);
        Assert.Equal(ConditionSeverity.Warning, down.Severity);
        Assert.Contains($"'ww member remove {revoked}'", down.Remedy, StringComparison.Ordinal);
        await one.Session.Members.RemoveAsync(revoked, s_patience);
        await Eventually.TrueAsync(() => two.Conditions.All(static condition => condition.Kind != ConditionKind.VoterDown));
    }

    [Fact]
    public async Task A_restore_after_a_rotation_asks_for_the_new_key()
    {
        await using var node = await _cluster.StartClosedAsync("one");
        using var next = PeerKey.Create();
        await node.Session.Members.RevokeAsync(MembershipCertificate.Succeed(_cluster.Authority, "ww", next));
        var backup = Path.Combine(_cluster.Folder, "backup");
        await File.WriteAllBytesAsync(backup, await Deployment.BackUpAsync(node.Session));
        var options = WetwareOptions.Default with { DataFolder = Path.Combine(_cluster.Folder, "restored") };

        Assert.Contains($"the node does not start without --authority {next.Peer}", Messages(options));
        foreach (var key in (PeerKey[])[next, _cluster.Authority])
        {
            Assert.DoesNotContain(Messages(options with { Authority = $"{key.Peer}" }), static text => text.Contains("does not start"));
        }

        IEnumerable<string> Messages(WetwareOptions given) =>
            Restorer.Assess(backup, given).Effects.Select(static effect => effect.Message);
    }

    [Fact]
    public async Task A_replacement_names_the_learner_and_what_stays_on_a_dead_voter()
    {
        await using var one = await _cluster.StartClosedAsync("one");
        await using var two = await _cluster.StartClosedAsync("two", one);
        var three = await _cluster.StartClosedAsync("three", one);
        await one.UntilVotersAsync(3);
        var (session, dead) = (one.Session, three.Groups[0].Node);
        Assert.Equal(EffectKind.NotMoved, Assert.Single((await session.DryRun.ReplaceMemberAsync(dead)).Effects).Kind);
        await session.Programs.StartAsync(new("store") { FolderBytes = 1 << 20, Node = $"{three.Peer}" }, Roms.Load("service"));
        await session.Programs.WhenStartedAsync("store");

        await three.DisposeAsync();

        // Until the leader counts a stopping voter as down, it hands its vote to any learner that arrives.
        await Eventually.TrueAsync(async () =>
            (await session.Members.ListAsync()).Where(static member => !member.IsLive).ToArray() is [var down] && down.Node == dead
        );
        await using var four = await _cluster.StartClosedAsync("four", one);
        await Eventually.TrueAsync(() => one.Groups[0].Learners.Length == 1 && four.Groups[0].IsReady);
        var replacement = await session.DryRun.ReplaceMemberAsync(dead);
        Assert.Equal(["program store", "group 1"], replacement.Effects.Select(Subject));
        Assert.StartsWith($"member {four.Groups[0].Node} takes the vote", replacement.Effects[1].Message, StringComparison.Ordinal);
        Assert.False(replacement.IsDangerous);
        Assert.Equal(EffectKind.NotMoved, (await session.DryRun.ReplaceMemberAsync(dead, with: two.Groups[0].Node)).Effects[0].Kind);
    }

    [Fact]
    public async Task The_removal_of_a_blob_loses_nothing_while_another_account_has_pinned_it()
    {
        await using var node = await _cluster.StartClosedAsync("one");
        await using var client = await ClosedNodes.ConnectAsync(node, _cluster.Identity("shop", "shop").File);
        var blob = await client.Session.Blobs.CacheAsync(new MemoryStream([1]));
        Assert.Empty((await client.Session.DryRun.RemoveBlobAsync(blob)).Effects);
        await client.Session.Blobs.PinAsync(blob, 1);
        Assert.Equal(EffectKind.DataLost, Assert.Single((await client.Session.DryRun.RemoveBlobAsync(blob)).Effects).Kind);

        await node.Session.Blobs.PinAsync(blob, 1);
        Assert.Equal(EffectKind.Dependent, Assert.Single((await client.Session.DryRun.RemoveBlobAsync(blob)).Effects).Kind);
        Assert.Equal(EffectKind.DataLost, Assert.Single((await node.Session.DryRun.RemoveBlobAsync(blob)).Effects).Kind);
    }

    [Fact]
    public async Task A_recovery_dates_each_folder_and_refuses_that_of_a_removed_member()
    {
        await using (var one = await _cluster.StartClosedAsync("one"))
        {
            await using var two = await _cluster.StartClosedAsync("two", one);
            await one.UntilVotersAsync(2);
            await two.Session.Keys.PutAsync("early", "1"u8.ToArray());
            await one.Session.Members.RemoveAsync(two.Groups[0].Node, s_patience);
            await one.Session.Keys.PutAsync("late", "2"u8.ToArray());
        }

        using var recovery = ClusterRecovery.Open(Path.Combine(_cluster.Folder, "two"), null, "ww");
        Assert.Contains("removed", Assert.Throws<WetwareException>(recovery.Run).Message, StringComparison.Ordinal);
        Assert.Contains(
            $"{DateTimeOffset.UtcNow:yyyy-MM-dd}",
            Assert.Single(Critical(recovery.Assess())).Message,
            StringComparison.Ordinal
        );

        recovery.Include(Path.Combine(_cluster.Folder, "one"));
        Assert.False(recovery.Assess().IsDangerous);
        Assert.Single(recovery.Assess().Effects, static effect => effect.Kind == EffectKind.RightGained);
        Assert.Single(recovery.Assess().Effects, static effect => effect.Message.Contains("entries behind", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Dry_runs_of_a_purge_and_a_restore_name_the_loss_and_change_nothing()
    {
        await using var node = await _cluster.StartClosedAsync("one");
        var jobs = await node.Session.Queues.OpenAsync("jobs");
        Assert.Empty((await node.Session.DryRun.PurgeQueueAsync("jobs")).Effects);
        await jobs.PublishAsync("a"u8.ToArray());
        Assert.Equal("queue jobs", Assert.Single(Critical(await node.Session.DryRun.PurgeQueueAsync("jobs"))).Subject);
        Assert.Equal(1UL, (await jobs.StatsAsync()).Ready);

        await node.Session.Programs.StartAsync(new("store") { FolderBytes = 1 << 20 }, Roms.Load("service"));
        var backup = Path.Combine(_cluster.Folder, "backup");
        await File.WriteAllBytesAsync(backup, await Deployment.BackUpAsync(node.Session));
        var options = WetwareOptions.Default with { DataFolder = Path.Combine(_cluster.Folder, "restored"), Open = true };
        var restore = Restorer.Assess(backup, options);
        Assert.Equal(["cluster", "program store", "backup", "program store"], restore.Effects.Select(Subject));
        Assert.True(restore.IsDangerous);
        Assert.False(Directory.Exists(options.DataFolder));
    }

    private static string Subject(Effect effect) => effect.Subject;

    private static List<Effect> Critical(Assessment assessment) =>
        [.. assessment.Effects.Where(static effect => effect.Severity == ConditionSeverity.Critical)];

    private static async Task RefusedAsync(Task change, string why)
    {
        var refusal = await Assert.ThrowsAnyAsync<WetwareException>(() => change);
        Assert.Equal(FailureReason.Conflict, refusal.Reason);
        Assert.Contains(why, refusal.Message, StringComparison.Ordinal);
    }

    private byte[] Revoke(PeerId peer) => MembershipCertificate.Revoke(_cluster.Authority, "ww", peer);
}
