using System.Buffers;
using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Machines;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>
/// A machine's idempotency records fill several files. Command N has the key N, so it must get the reply N however often it is sent.
/// </summary>
internal static class RecordDrills
{
    /// <summary>Enough commands for two files and for a snapshot.</summary>
    private const int Batch = 40;
    private const int ReplyBytes = 60_000;

    /// <summary>Records survive a raise of the level, crashes, a snapshot transfer and a restore, and are written only once.</summary>
    public static async Task LastingRecordsAsync(Drill drill)
    {
        var current = drill.Options.Release;
        drill.Options = drill.Options with { Release = current with { LevelMax = ClusterLevel.Min } };
        await StartAsync(drill, TimeSpan.FromHours(1));
        await SendAsync(drill, 3);
        drill.Options = drill.Options with { Release = current };
        foreach (var node in drill.Nodes)
        {
            await node.RestartAsync(node.Options with { Release = current });
            await drill.SettleAsync();
        }

        await Task.WhenAll(SendAsync(drill, 10), drill.Session.Upgrade.FinalizeAsync());
        await SendAsync(drill, 10 + Batch);
        var victim = drill.PickVoter();
        var sending = SendAsync(drill, 2 * Batch);
        await Task.Delay(drill.Random.Between(0, 1_000));
        victim.Host.Kill();
        await sending;
        if (drill.Coin())
        {
            victim.LoseDisk();
        }

        await victim.RestartAsync(victim.Options with { Join = [drill.Besides(victim)[0].Address] });
        await drill.SettleAsync(seconds: 60);
        await SendAsync(drill, 2 * Batch);
        await RequireCountAsync(drill, 2 * Batch);

        await drill.RestoreAsync(await victim.BackUpAsync());
        await drill.SettleAsync(seconds: 60);
        await SendAsync(drill, 3 * Batch);
        await SaveAsync(drill);
        var parts = await ListPartsAsync(drill.Nodes[0]);
        Expect.Between(5, 7, parts.Length);
        await drill.Nodes[0].RestartAsync();
        await drill.SettleAsync(seconds: 60);
        await SendAsync(drill, 3 * Batch);
        await SaveAsync(drill);
        Expect.Same(parts, await ListPartsAsync(drill.Nodes[0]));
    }

    /// <summary>The files of expired records are deleted, although no further command arrives.</summary>
    public static async Task ExpiringRecordsAsync(Drill drill)
    {
        await StartAsync(drill, TimeSpan.FromSeconds(20));
        await SendAsync(drill, 2 * Batch);
        await SaveAsync(drill);
        Expect.Equal(4, (await ListPartsAsync(drill.PickVoter())).Length);
        foreach (var node in drill.Nodes)
        {
            await Expect.UntilAsync(60, async () => await ListPartsAsync(node) is []);
        }

        Expect.Equal((2 * Batch) + 1, await ExecuteAsync(drill, 1));
    }

    /// <summary>A replica with a damaged file applies no command twice, and repairs itself.</summary>
    public static async Task DamagedRecordsAsync(Drill drill)
    {
        drill.HasTrouble = true;
        await StartAsync(drill, TimeSpan.FromHours(1));
        await SendAsync(drill, Batch);
        var isSaved = drill.Coin();
        await (isSaved ? SaveAsync(drill) : Task.Delay(1_000));
        var node = drill.PickVoter();
        var path = drill.Pick((await ListPartsAsync(node)).AsEnumerable());
        await node.Host.RunAsync(_ =>
        {
            using var file = File.OpenHandle(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
            RandomAccess.Write(file, new byte[8], fileOffset: 0);
            return Task.FromResult(true);
        });
        var restarts = drill.Coin();
        if (restarts)
        {
            await node.RestartAsync();
        }

        await SendAsync(drill, Batch + 1);
        await Task.Delay(5_000);
        await drill.SettleAsync(seconds: 90);
        await SendAsync(drill, Batch + 2);
        await RequireCountAsync(drill, Batch + 2);

        // A start deletes the files that no snapshot names, and writes them again from the log. It never reads their damage.
        if (isSaved || !restarts)
        {
            drill.Marks.Require("Damaged");
        }
    }

    private static async Task StartAsync(Drill drill, TimeSpan lifetime)
    {
        drill.Options = drill.Options with
        {
            Machines = [new(Tally.Name, static () => new Counter()) { IdempotencyKeyLifetime = lifetime }],
        };
        while (drill.Nodes.Count < 3)
        {
            await drill.AddAsync(drill.Options with { SnapshotEntries = 20 });
        }

        await drill.StartAsync(3);
        drill.Traffic.CallsMachine = false;
    }

    private static async Task SendAsync(Drill drill, int count)
    {
        for (var number = 1; number <= count; number++)
        {
            Expect.Equal(number, await ExecuteAsync(drill, number));
        }
    }

    private static async Task<long> ExecuteAsync(Drill drill, int number) =>
        BitConverter.ToInt64(await drill.Session.Machines.Get(Tally.Name).ExecuteAsync([], idempotencyKey: $"{number}"));

    /// <summary>Makes the log longer than the state, so that each replica saves its state.</summary>
    private static async Task SaveAsync(Drill drill)
    {
        for (var i = 0; i < Batch; i++)
        {
            await Expect.FailsAsync(
                FailureReason.Conflict,
                drill.Session.Machines.Get(Tally.Name).ExecuteAsync(new byte[2 * ReplyBytes], idempotencyKey: "1").AsTask()
            );
        }

        await Task.Delay(2_000);
    }

    private static async Task RequireCountAsync(Drill drill, long count)
    {
        await Task.Delay(1_000);
        await drill.SettleAsync();
        foreach (var node in drill.Nodes)
        {
            var answer = await node.Host.RunAsync(static own => own.Session.Machines.Get(Tally.Name).QueryStaleAsync([]));
            Expect.Equal(count, BitConverter.ToInt64(answer));
        }
    }

    private static Task<string[]> ListPartsAsync(DrillNode node) =>
        node.Host.RunAsync(static _ =>
            Task.FromResult(Directory.GetFiles($"{DrillNode.Folder}/log", "*.part").Order(StringComparer.Ordinal).ToArray())
        );

    /// <summary>
    /// Counts its empty commands, and pads their replies. Any other command, as from <see cref="Traffic"/>, gets the reply 1.
    /// </summary>
    private sealed class Counter : IReplicatedMachine
    {
        private long _count;

        public void Apply(MachineContext context, ReadOnlySpan<byte> command, IBufferWriter<byte> reply)
        {
            reply.Write(BitConverter.GetBytes(command.IsEmpty ? ++_count : 1));
            reply.Write(new byte[ReplyBytes]);
        }

        public void Query(ReadOnlySpan<byte> query, IBufferWriter<byte> answer) => answer.Write(BitConverter.GetBytes(_count));

        public void Save(Stream output, int version) => output.Write(BitConverter.GetBytes(_count));

        public void Load(Stream input, int version)
        {
            using var reader = new BinaryReader(input);
            _count = reader.ReadInt64();
        }
    }
}
