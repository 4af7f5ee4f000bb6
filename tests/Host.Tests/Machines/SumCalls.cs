using System.Text;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol.Machines;

namespace Wetware.Host.Tests.Machines;

/// <summary>Calls of the <see cref="ScriptedMachine"/> with the name "sum".</summary>
internal static class SumCalls
{
    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    public static WetwareOptions Hosting(this WetwareOptions options, Func<IReplicatedMachine>? create = null, int version = 1) =>
        options with
        {
            Machines = [new("sum", create ?? (static () => new ScriptedMachine())) { Version = version }],
        };

    public static async Task<string> DoAsync(this WetwareSession session, string command, string name = "sum") =>
        Encoding.UTF8.GetString(await session.Machines.Get(name).ExecuteAsync(Encoding.UTF8.GetBytes(command), Limit));

    public static async Task<string> SumAsync(this WetwareSession session) =>
        Encoding.UTF8.GetString(await session.Machines.Get("sum").QueryAsync([], Limit));

    /// <summary>Makes the state large, and the log so long that a new replica gets the state instead.</summary>
    public static async Task GrowAsync(this WetwareSession session, int bytes)
    {
        for (var i = 0; i < 9; i++)
        {
            await session.DoAsync($"pad {bytes.ToString("D1000000", System.Globalization.CultureInfo.InvariantCulture)}");
        }
    }

    /// <summary>The state of replicas changes without a signal.</summary>
    public static async Task<MachineInfo> UntilAsync(this WetwareSession session, Func<MachineInfo, bool> holds)
    {
        var (retry, seen) = (new Retry(TimeSpan.FromMilliseconds(50)) { Timeout = TimeSpan.FromSeconds(90) }, "");
        do
        {
            try
            {
                var machine = (await session.Machines.ListAsync(Limit)).SingleOrDefault(static one => one.Name == "sum");
                if (machine is not null && holds(machine))
                {
                    return machine;
                }

                seen = $"{machine} {string.Join(' ', machine?.Replicas ?? [])}";
            }
            catch (WetwareException failure) when (failure.IsTransient)
            {
                seen = failure.Message;
            }
        } while (await retry.TryAgainAsync(Limit));

        throw new TimeoutException(seen);
    }

    /// <summary>Waits for some messages of a queue with the default options, and returns all that it has then.</summary>
    public static async Task<List<string>> MessagesAsync(this WetwareSession session, string name, int count)
    {
        var queue = await session.Queues.OpenAsync(name, default, Limit);
        await queue
            .FollowAsync(QueuePosition.Start, Limit)
            .Take(count)
            .CountAsync(Limit)
            .AsTask()
            .WaitAsync(TimeSpan.FromSeconds(90), Limit);
        return await queue
            .ScanAsync(cancellationToken: Limit)
            .Select(static one => Encoding.UTF8.GetString(one.Payload.Span))
            .ToListAsync(Limit);
    }

    /// <summary>
    /// Waits until a single node has checked its machine, and then sends commands until a snapshot saves the machine's state. The snapshot
    /// that a backup causes would keep the log entries instead.
    /// </summary>
    public static async Task SaveAsync(this WetwareNode node)
    {
        await node.Session.UntilAsync(static machine => machine.Replicas is [{ Version: > 0, Condition: null }]);
        for (var i = 0L; i < (long)node.Options.SnapshotEntries + 20; i++)
        {
            await node.Session.DoAsync("add 0");
        }

        await node.UntilSnapshotAsync();
    }

    /// <summary>Waits for the first snapshot that the length of the machine's log causes.</summary>
    public static Task UntilSnapshotAsync(this WetwareNode node) =>
        Eventually.TrueAsync(() =>
            node.Consensus.Loop.CallAsync(new(2), () =>
                node.Consensus.StoredLog.Group(new(2)).LatestSnapshot?.Metadata.Index.Value >= node.Options.SnapshotEntries
            )
        );

    public static async Task BackUpAsync(this WetwareSession session, string path)
    {
        using var backup = await session.OpenBackupAsync(cancellationToken: Limit);
        await using var file = File.Create(path);
        while (file.Length < backup.Bytes)
        {
            await file.WriteAsync(await backup.ReadAsync(file.Length, 1 << 20, Limit), Limit);
        }

        await backup.FinishAsync(Limit);
    }
}
