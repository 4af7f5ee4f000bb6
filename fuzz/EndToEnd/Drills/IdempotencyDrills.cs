using Wetware.Capnp;
using Wetware.Client;
using Wetware.Host.Consensus.Proposals;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wetware.Protocol.Queues.Generated;
using Wetware.Raft.Log;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>
/// HTTP requests with idempotency keys create, change, purge and delete a queue, whose groups, partitions and size are random.
/// </summary>
internal static class IdempotencyDrills
{
    private const string Name = "managed";
    private const string Path = $"queues/{Name}";

    /// <summary>An idempotency key changes neither the response nor the commands in the logs.</summary>
    public static async Task KeyedCommitsAsync(Drill drill)
    {
        // These nodes compact no entries.
        while (drill.Nodes.Count < 3)
        {
            await drill.AddAsync(drill.Options with { SnapshotEntries = 100_000 });
        }

        var shape = await StartAsync(drill);
        using var api = new DrillApi();
        var node = drill.Pick(drill.Nodes);

        // The first pass opens the command sessions, which adds commands, so it is not compared.
        await MeasureAsync(hasKeys: false);
        foreach (var (plain, keyed) in (await MeasureAsync(hasKeys: false)).Zip(await MeasureAsync(hasKeys: true)))
        {
            Expect.Equal(plain, keyed);
        }

        async Task<List<(string Line, string Body, string Commands)>> MeasureAsync(bool hasKeys)
        {
            var results = new List<(string, string, string)>();
            await LiveAsync(drill, shape, async line =>
            {
                await Task.Delay(100);
                var before = node.Groups;
                var response = await api.SendAsync(node, line, hasKeys ? $"{results.Count}" : null);
                await Task.Delay(100);
                var commands = await node.Host.RunAsync(own =>
                    own.Consensus.Loop.CallAsync(new(1), () => ListCommands(own.Consensus.StoredLog, before))
                );
                Expect.That(commands.Count > 0);
                results.Add((line, response.Body, string.Join(", ", commands.Order(StringComparer.Ordinal))));
                return response.Body;
            });
            return results;
        }
    }

    /// <summary>
    /// Duplicate requests race, nodes die during a request, the queue moves, and another queue takes its name. Each repeated request must
    /// get the original response.
    /// </summary>
    public static async Task KeyedRepeatsAsync(Drill drill)
    {
        var shape = await StartAsync(drill);
        using var api = new DrillApi();
        var responses = new List<(string Line, string Body)>();
        var splitAfter = drill.Random.Between(1, 8);
        await LiveAsync(drill, shape, async line =>
        {
            responses.Add((line, await SendTwiceAsync(drill, api, line, $"{responses.Count}")));
            if (responses.Count == splitAfter && line != $"DELETE {Path}")
            {
                var moved = drill.Pick((await drill.Session.Queues.FindPartitionedAsync(Name)).Partitions.AsEnumerable());
                await drill.Session.Groups.SplitAsync(moved.Group, new() { Queues = [moved.Name] }, Drill.Timeout);
            }

            return responses[^1].Body;
        });

        var successor = await drill.Session.Queues.Placed(QueuePlacement.In(new(drill.Pick(1UL, 2UL, 3UL)))).OpenAsync(Name);
        await successor.PublishAsync("later"u8);
        foreach (var (i, (line, body)) in responses.Index())
        {
            Expect.Equal(new(body, IsReplayed: true), await api.SendAsync(drill.Pick(drill.Nodes), line, $"{i}"), line);
        }

        Expect.That(await drill.Session.Queues.DescribeAsync(Name) is { Stats.Ready: 1, Options.AttemptsMax: 0 });
        await drill.SettleAsync(seconds: 60);
    }

    private static async Task<Shape> StartAsync(Drill drill)
    {
        await drill.StartAsync(3, groups: 3);
        await Task.WhenAll(drill.Nodes.Select(DrillApi.ServeAsync));
        await drill.Session.Queues.Placed(QueuePlacement.In(new(drill.Pick(1UL, 2UL, 3UL)))).OpenAsync("letters");
        var shape = new Shape(drill.Pick(1, 2, 4), MovesLetters: drill.Coin(), drill.Pick(3, 3, QueueLimits.PurgeCountMax + 1));
        drill.Cluster.Log($"{shape}");
        return shape;
    }

    private static async Task LiveAsync(Drill drill, Shape shape, Func<string, Task<string>> send)
    {
        var queues = drill.Session.Queues;
        var letters = shape.MovesLetters ? ""","deadLetters":"letters" """ : "";
        await send($$"""PUT {{Path}} {"partitions":{{shape.Partitions}},"attempts":2{{letters}}}""");
        await send($$"""PATCH {{Path}} {"attempts":1}""");
        var parts = (await queues.FindPartitionedAsync(Name)).Partitions;
        Expect.Equal(shape.Partitions, parts.Count(static part => part.Options.AttemptsMax == 1));
        foreach (var part in parts)
        {
            await FillAsync(part, 3);
            var leased = (await queues.Commands.ExecuteAsync(QueueCommand.Lease(part.Id, 3, 3_600_000))).Messages;
            await queues.Commands.ExecuteAsync(
                QueueCommand.Transact([.. leased.Select(one => QueueOperation.Nack(part.Id, one.Token, 0))])
            );
        }

        await send($"DELETE {Path}/dead/0?partition={parts.Count}");
        await send($"POST {Path}/dead/retry?offset=1&partition=1");
        await send($"POST {Path}/dead/retry");
        await FillAsync(parts[0], shape.Messages);
        Expect.Equal($$"""{"removed":{{(3 * parts.Count) - 1 + shape.Messages}}}""", (await send($"POST {Path}/purge")).Trim());
        await FillAsync(parts[0], shape.Messages);
        await send($"DELETE {Path}");
        Expect.That((await queues.ListAsync()).All(static queue => !queue.Name.StartsWith(Name, StringComparison.Ordinal)));
    }

    private static async Task FillAsync(MessageQueue queue, int count)
    {
        foreach (var batch in new ReadOnlyMemory<byte>[count].Chunk(QueueLimits.OperationsMax))
        {
            await queue.PublishBatchAsync(batch);
        }
    }

    /// <summary>
    /// Sends a request to two nodes: at about the same time, or to the second node after the first has been killed during the request.
    /// </summary>
    private static async Task<string> SendTwiceAsync(Drill drill, DrillApi api, string line, string key)
    {
        var node = drill.Pick(drill.Nodes);
        var dies = drill.Coin();
        var first = api.SendAsync(node, line, key);
        await Task.WhenAny(first, Task.Delay(drill.Random.Between(0, drill.Pick(5, 30, 150))));
        if (dies)
        {
            node.Host.Kill();
        }

        var second = await api.SendAsync(drill.Pick(drill.Besides(node)), line, key);
        if (!dies || await Expect.FailureOfAsync(first) is not HttpRequestException)
        {
            Expect.Equal((await first).Body, second.Body, line);
            Expect.That((await first).IsReplayed || second.IsReplayed);
        }

        if (dies)
        {
            node.Host.Start();
            await drill.SettleAsync(seconds: 60);
            await DrillApi.ServeAsync(node);
        }

        return second.Body;
    }

    /// <summary>
    /// Lists each group's commands after its applied index in <c>since</c>, without the ticks that the cluster adds by itself.
    /// </summary>
    private static List<string> ListCommands(WriteAheadLog log, IEnumerable<GroupStatus> since)
    {
        var commands = new List<string>();
        foreach (var status in since)
        {
            var group = log.Group(status.Group);
            for (var index = status.Applied.Next; index <= group.DurableIndex; index = index.Next)
            {
                if (group.ReadStored(index)!.Value is { IsConfChange: false, Data: { Length: > EntryHeader.Bytes } data })
                {
                    using var message = new MessageReader();
                    message.Open(data[EntryHeader.Bytes..]);
                    var kind = IdempotencyCodec.Inner(message.GetRoot<Command.Reader>()).Which;
                    commands.AddRange(kind == Command.Which.Tick ? [] : [$"{kind} in {group.Id}"]);
                }
            }
        }

        return commands;
    }

    private sealed record Shape(int Partitions, bool MovesLetters, int Messages);
}
