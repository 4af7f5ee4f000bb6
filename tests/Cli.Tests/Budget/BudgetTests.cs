using System.Globalization;
using Wetware.AspNetCore.Api;
using Wetware.Cli.Tests.Disks;
using Wetware.Cli.Tests.Programs;
using Wetware.Core;
using Wetware.Protocol.Queues;
using Wetware.Testing;

namespace Wetware.Cli.Tests.Budget;

/// <summary>No input outgrows the smallest budget. The node refuses instead, starts again, and recovers by the manual's remedies.</summary>
[Long]
public sealed class BudgetTests : IDisposable
{
    private static readonly Dictionary<string, Func<Flood, Task>> s_floods = CommandFloods
        .All.Concat(RouteFloods.All)
        .ToDictionary(StringComparer.Ordinal);

    private readonly Folder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Each_kind_of_command_and_each_route_is_survived()
    {
        var random = new Prng(Property.Seed());
        var only = Environment.GetEnvironmentVariable("WW_FLOODS")?.Split(',');
        HashSet<object> done = [];
        foreach (var name in only ?? [.. s_floods.Keys])
        {
            done.UnionWith(await SurviveAsync(random.Next(), name));
        }

        // The client library opens and closes sessions, and wraps commands. Only nodes can send the others.
        object[] absent =
        [
            CommandKind.OpenSession,
            CommandKind.CloseSession,
            CommandKind.Idempotent,
            CommandKind.Transfer,
            CommandKind.RaiseLevel,
            CommandKind.SetDate,
            OperationKind.Pace,
        ];
        object[] all =
        [
            .. Enum.GetValues<CommandKind>().Cast<object>(),
            .. Enum.GetValues<OperationKind>().Cast<object>(),
            .. ApiEndpoints.Operations.Select(static route => route.Id),
        ];
        Assert.Empty(only is null ? all.Except(absent).Except(done) : []);
    }

    [Fact]
    public async Task Several_kinds_at_once_are_survived()
    {
        var random = new Prng(Property.Seed());
        for (var left = int.Parse(Environment.GetEnvironmentVariable("WW_CASES") ?? "1", CultureInfo.InvariantCulture); left > 0; left--)
        {
            var names = s_floods.Keys.ToArray();
            random.Shuffle(names.AsSpan());
            await SurviveAsync(random.Next(), names[..3]);
        }
    }

    /// <summary>The log moves the largest entries, while the index and the bodies of responses are at their limits.</summary>
    [Fact]
    public Task The_largest_parts_fit_into_the_heap_together() =>
        SurviveAsync(Property.Seed(), "held leases", "routes that read", "routes that stream");

    private static void AssertAlive(WwNode node)
    {
        var log = node.Log.ToString();
        Assert.True(node.IsRunning && !log.Contains("OutOfMemory", StringComparison.Ordinal), $"the node has run out of memory\n{log}");
    }

    /// <returns>What the node has carried out.</returns>
    private async Task<IEnumerable<object>> SurviveAsync(ulong seed, params string[] names)
    {
        var output = TestContext.Current.TestOutputHelper!;
        output.WriteLine($"-- {string.Join(", ", names)}");
        using var disk = new SmallDisk(_folder.File($"{seed}"), megabytes: 600);
        using var node = SmallNode.On(disk);
        await node.StartAsync();
        var floods = names.Select((_, i) => new Flood(node, seed + (ulong)i, i)).ToArray();
        try
        {
            await Task.WhenAll(floods.Zip(names, static (flood, name) => flood.UntilRefusedAsync(async () =>
                    {
                        await flood.ConnectAsync();
                        await s_floods[name](flood);
                    })));
        }
        finally
        {
            foreach (var refusal in floods.SelectMany(static flood => flood.Refusals).Distinct(StringComparer.Ordinal).Take(4))
            {
                output.WriteLine($"refused: {refusal}");
            }

            AssertAlive(node);
            Assert.NotNull(await node.StatusAsync());
            node.Kill();
            await Task.WhenAll(floods.Select(static flood => flood.DisposeAsync().AsTask()));
        }

        await node.StartAsync();
        try
        {
            await Remedies.FollowAsync(node);
        }
        finally
        {
            AssertAlive(node);
        }

        return floods.SelectMany(static flood => flood.Done.Keys);
    }
}
