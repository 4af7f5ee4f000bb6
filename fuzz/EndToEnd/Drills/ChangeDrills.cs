using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Core.Multiformats;
using Wetware.Protocol.Changes;
using Wetware.Protocol.Health;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>An operator asks what a change would do, is refused, and follows the remedy.</summary>
internal static class ChangeDrills
{
    public static async Task DrainAsync(Drill drill)
    {
        await drill.StartAsync(4, groups: 3);
        var old = drill.PickVoter();
        var session = drill.Session;
        await StartProgramsAsync(session, old.Peer);
        var blobs = new List<Cid>();
        for (byte content = 0; content < 8; content++)
        {
            blobs.Add(await session.Blobs.CacheAsync(new MemoryStream([content])));
            await session.Blobs.PinAsync(blobs[^1], replicas: 1);
        }

        Expect.Same(["program store"], SubjectsOf(await session.DryRun.DrainMemberAsync(old.Id), EffectKind.NotMoved));
        Expect.That(old.Votes && (await session.Members.CanStopAsync(old.Id)) is { CanStop: true, Assessment.Effects.Count: > 0 });
        await drill.ServeAsync(Drill.Failover, async () => Expect.Same(["program store"], await LeftByDrainAsync(drill, old)));
        Expect.That((await session.Groups.ListAsync()).All(group => group.Voters.Length == 3 && !group.Voters.Contains(old.Id)));
        await old.RestartAsync();
        await Expect.PassesAsync(30, async () =>
        {
            var instances = (await session.Programs.ListAsync()).SelectMany(
                static one => one.Instances,
                static (one, copy) => (one.Spec.Name, Copy: copy)
            );
            Expect.That(instances.All(one => one.Copy.State == ProgramState.Running && one.Copy.Node == old.Peer == (one.Name == "store")));
            Expect.Same([old.Id], (await session.Members.ListAsync()).Where(static one => one.IsDrained).Select(static one => one.Node));
            Expect.Same(["program store"], (await session.Members.CanStopAsync(old.Id)).Risks.Select(static risk => risk.Subject.Name));
        });
        Expect.Equal(0, old.CountLogged("program store: exited"));
        await Expect.FailsAsync(FailureReason.Conflict, session.Members.RemoveAsync(old.Id, Drill.Timeout));
        if (drill.Coin())
        {
            await session.Members.AddAsync(old.Peer, Drill.Timeout);
        }
        else
        {
            await session.Members.Forced.RemoveAsync(old.Id, Drill.Timeout);
            await StopAsync(drill, old);
        }

        foreach (var blob in blobs)
        {
            await drill.Session.Blobs.GetAsync(blob, Stream.Null);
            await drill.Session.Blobs.RemoveAsync(blob);
        }

        foreach (var program in await drill.Session.Programs.ListAsync())
        {
            await drill.Session.Programs.RemoveAsync(program.Spec.Name);
        }

        await drill.SettleAsync(seconds: 30);
    }

    /// <summary>
    /// A drain takes the vote from one of two voters. One of three voters keeps its vote until a fourth node can take it over.
    /// </summary>
    public static async Task DrainWithoutSpareAsync(Drill drill)
    {
        await drill.StartAsync(drill.Pick(2, 3), groups: 2);
        var old = drill.PickVoter();
        if (drill.Nodes.Count == 3)
        {
            Expect.Same(["group 1", "group 2"], await LeftByDrainAsync(drill, old));
            Expect.That(old.Votes);
            await drill.AddAsync();
        }

        await drill.ServeAsync(Drill.Failover, async () => Expect.Same([], await LeftByDrainAsync(drill, old)));
        await Expect.UntilAsync(10, () => old.Groups.Count == 1 && !old.Votes);
        Expect.That((await drill.Session.Members.CanStopAsync(old.Id)).CanStop);
        await drill.Session.Members.RemoveAsync(old.Id, Drill.Timeout);
        await StopAsync(drill, old);
        await drill.SettleAsync();
    }

    public static async Task RevocationAsync(Drill drill)
    {
        using var authority = PeerKey.Create();
        using var next = PeerKey.Create();
        drill.Close(authority);
        await drill.StartAsync(3, groups: 2);
        var ns = drill.Options.Namespace;
        var down = drill.PickVoter();
        down.Host.Kill();
        await drill.ServeAsync(Drill.Failover, static () => Task.Delay(4_000));
        var members = drill.Session.Members;

        var live = MembershipCertificate.Revoke(authority, ns, drill.Pick(drill.Besides(down)).Peer);
        Expect.Same(["group 1", "group 2"], CriticalOf(await drill.Session.DryRun.RevokeAsync(live)));
        await Expect.FailsAsync(FailureReason.Conflict, members.RevokeAsync(live));

        // The new authority key has signed no certificate yet, so revoking the old key must be refused.
        await members.RevokeAsync(MembershipCertificate.Succeed(authority, ns, next));
        var early = MembershipCertificate.Revoke(next, ns, authority.Peer);
        Expect.Equal(4, SubjectsOf(await drill.Session.DryRun.RevokeAsync(early), EffectKind.Dependent).Count());
        await Expect.FailsAsync(FailureReason.Conflict, members.RevokeAsync(early));

        await members.RevokeAsync(MembershipCertificate.Revoke(next, ns, down.Peer));
        await members.RemoveAsync(down.Id, Drill.Timeout);
        drill.Nodes.Remove(down);
        await drill.SettleAsync();
    }

    private static IEnumerable<string> SubjectsOf(Assessment assessment, EffectKind kind) =>
        assessment.Effects.Where(effect => effect.Kind == kind).Select(static effect => effect.Subject);

    private static IEnumerable<string> CriticalOf(Assessment assessment) =>
        assessment.Effects.Where(static effect => effect.Severity == ConditionSeverity.Critical).Select(static effect => effect.Subject);

    /// <returns>The names of the groups and programs that the drain could not move off the node.</returns>
    private static async Task<IEnumerable<string>> LeftByDrainAsync(Drill drill, DrillNode node) =>
        (await drill.Session.Members.DrainAsync(node.Id, Drill.Timeout)).Effects.Select(static effect => effect.Subject);

    private static async Task StopAsync(Drill drill, DrillNode removed)
    {
        drill.Nodes.Remove(removed);
        await drill.ReconnectAsync(drill.Pick(drill.Nodes));
        await removed.Host.StopAsync();
    }

    private static async Task StartProgramsAsync(WetwareSession session, PeerId node)
    {
        ProgramSpec[] all =
        [
            new("pinned") { Node = $"{node}" },
            new("pool") { Count = 4 },
            new("store")
            {
                Arguments = ["count"],
                Node = $"{node}",
                FolderBytes = 1 << 20,
            },
        ];
        foreach (var spec in all)
        {
            await session.Programs.StartAsync(spec, ServiceLoad.Module());
            await session.Programs.WhenStartedAsync(spec.Name);
        }
    }
}
