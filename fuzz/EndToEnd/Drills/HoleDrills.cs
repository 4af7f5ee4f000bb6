using System.Security.Cryptography;
using Wetware.Core;
using Wetware.Protocol.Health;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>
/// Logs get holes: entries in the middle are lost together with their headers. No member can lead until a hole is repaired.
/// </summary>
internal static class HoleDrills
{
    private const int SectorBytes = 4_096;

    public static async Task HolesInAllLogsAsync(Drill drill)
    {
        var values = await PrepareAsync(drill);
        await RestartAsync(drill, values, [0, 1, drill.Pick(1, 2)]);
        await VerifyAsync(drill, values);
    }

    /// <summary>Two members lose an entry that the third one has compacted, and its log is shorter than theirs.</summary>
    public static async Task HoleUnderSnapshotAsync(Drill drill)
    {
        var values = await PrepareAsync(drill);
        var third = drill.Nodes[2];
        await third.RestartAsync(third.Options with { SnapshotEntries = 20 });
        await drill.SettleAsync();
        for (var i = 0; i < 100; i++)
        {
            await drill.Session.Keys.In(values.Group).PutAsync("filler", new byte[1].AsMemory());
        }

        // The other two members were enough to commit the puts, so the third may still lag.
        await third.SnapshotAsync();
        await drill.SettleAsync();
        third.Host.Kill();
        await drill.Traffic.SendAsync(drill.Session);
        await RestartAsync(drill, values, [0, 0]);
        await VerifyAsync(drill, values);
        Expect.That(drill.Nodes.Exists(static node => node.CountLogged("replaced the damaged state") > 0));
    }

    /// <summary>Two members lose an entry from before the third one has joined, and its log is shorter than theirs.</summary>
    public static async Task HoleBeforeJoinAsync(Drill drill)
    {
        var values = await PrepareAsync(drill);

        // Replace the leader by the new member. The leader stores a snapshot for that member, and so would not miss the entry.
        var replaced = drill.Leader;
        var third = await drill.AddAsync();
        await drill.Session.Members.RemoveAsync(replaced.Id, Drill.Timeout);
        drill.Nodes.Remove(replaced);
        await drill.SettleAsync();
        replaced.Host.Kill();
        third.Host.Kill();
        await drill.Traffic.SendAsync(drill.Session);
        values = values with { Members = drill.Nodes.ConvertAll(static node => node.Id) };
        await RestartAsync(drill, values, [0, 0]);
        await VerifyAsync(drill, values);
    }

    /// <summary>The only intact copy of an entry is on a member that is down. The other members report what they lack, and wait.</summary>
    public static async Task HoleWithoutCopyAsync(Drill drill)
    {
        var values = await PrepareAsync(drill);
        await RestartAsync(drill, values, [0, 0, 1], count: 2);
        await Expect.UntilAsync(60, () => drill.Nodes[0].SaysAsync(ConditionKind.StateDamaged, "no member has provided a copy"));
        drill.Nodes[2].Host.Start();
        await VerifyAsync(drill, values);
    }

    private static async Task<Victims> PrepareAsync(Drill drill)
    {
        drill.HasTrouble = true;
        drill.Options = drill.Options with { SnapshotEntries = 100_000 };
        while (drill.Nodes.Count < 3)
        {
            await drill.AddAsync();
        }

        await drill.StartAsync(3, groups: 2);
        var victims = new Victims(new(drill.Pick(1UL, 2UL)), [], drill.Nodes.ConvertAll(static node => node.Id));
        for (var i = 0; i < 3; i++)
        {
            victims.Values.Add(RandomNumberGenerator.GetBytes(32));
            await drill.Session.Keys.In(victims.Group).PutAsync($"victim{i}", victims.Values[i].AsMemory());
            if (drill.Coin())
            {
                await drill.Session.Members.TransferAsync(drill.PickFollower().Id, Drill.Timeout);
                await drill.SettleAsync();
            }

            // Each group then has an entry and a vote after the hole, without which its node would not start.
            await drill.Traffic.SendAsync(drill.Session);
            await Task.Delay(2_000);
        }

        return victims;
    }

    /// <summary>
    /// Kills all nodes, and starts the first <c>count</c>. Before its next start, node i loses one or two sectors around the value
    /// <c>lost[i]</c>: the log records there, and perhaps the frame that describes those records.
    /// </summary>
    private static async Task RestartAsync(Drill drill, Victims victims, int[] lost, int count = 3)
    {
        drill.Nodes.ForEach(static node => node.Host.Kill());
        foreach (var (node, victim) in drill.Nodes.Zip(lost))
        {
            var sectors = drill.Pick(1, 2);
            node.BeforeStart = () => Clear(victims.Values[victim], sectors);
        }

        foreach (var node in drill.Nodes[..count])
        {
            node.Host.Start();
            await Task.Delay(drill.Pick(0, 2_000));
        }
    }

    private static void Clear(byte[] value, int sectors)
    {
        foreach (var segment in Directory.GetFiles($"{DrillNode.Folder}/log", "*.log"))
        {
            var bytes = File.ReadAllBytes(segment);
            if (bytes.AsSpan().IndexOf(value) is >= 0 and var at)
            {
                bytes.AsSpan(at / SectorBytes * SectorBytes, sectors * SectorBytes).Clear();
                File.WriteAllBytes(segment, bytes);
            }
        }
    }

    private static async Task VerifyAsync(Drill drill, Victims victims)
    {
        await drill.SettleAsync(seconds: 150);
        Expect.Same(victims.Members, drill.Nodes.Select(static node => node.Id));
        foreach (var (i, value) in victims.Values.Index())
        {
            Expect.That((await drill.Session.Keys.In(victims.Group).GetAsync($"victim{i}"))!.Value.Span.SequenceEqual(value));
        }
    }

    private sealed record Victims(GroupId Group, List<byte[]> Values, List<NodeId> Members);
}
