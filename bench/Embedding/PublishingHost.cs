using System.CommandLine;
using System.Diagnostics;
using System.Security.Cryptography;
using System.Text.Json;
using Wetware.Bench.Brokers;
using Wetware.Client;
using Wetware.Host;
using Wetware.Measuring.Loops;

namespace Wetware.Bench.Embedding;

/// <summary>
/// A console application that embeds a node and publishes through it, with the default settings of .NET and of Wetware. It runs a round for
/// each line of its standard input, prints the result as a line, and ends with that input. It uses only the API of Wetware 0.6.3, so that
/// it also runs with older builds.
/// </summary>
internal static class PublishingHost
{
    private const string Name = "publishing-host";
    private const int PayloadBytes = 256;
    private static readonly TimeSpan s_timeout = TimeSpan.FromMinutes(1);

    /// <summary>Restores the .NET default that this program overrides. The delay is hexadecimal: 0x64 is 100 ms.</summary>
    private static readonly Dictionary<string, string> s_runtime = new() { ["DOTNET_TC_CallCountingDelayMs"] = "64" };

    public static Command Command()
    {
        var build = new Argument<string>("ww");
        var folder = new Argument<string>("folder");
        var command = new Command(Name, "The application with the embedded node.") { build, folder };
        command.Hidden = true;
        command.SetAction(
            (parsed, stop) => new WwBuild(parsed.GetValue(build)!).Isolate().Link(ServeAsync)(parsed.GetValue(folder)!, stop)
        );
        return command;
    }

    public static Child Start(WwBuild build, string folder) =>
        new(Child.Self[0], [.. Child.Self[1..], "compare", Name, build.Program, folder], s_runtime);

    /// <summary>Asks a running process of this application for one round, and returns the result.</summary>
    public static async Task<Round> RunAsync(Child host, HostedLoad load, TimeSpan time, CancellationToken stop)
    {
        await host.Input.WriteLineAsync(JsonSerializer.Serialize(new Request(load, time)));
        return JsonSerializer.Deserialize<Round>(await host.LineAsync(stop))!;
    }

    private static async Task ServeAsync(string folder, CancellationToken stop)
    {
        var options = WetwareOptions.Default with { DataFolder = folder, Listen = ["/ip4/127.0.0.1/tcp/0"], FoundAfter = TimeSpan.Zero };
        await using var node = await WetwareNode.StartAsync(options, cancellationToken: stop);
        var orders = await node.Session.Queues.OpenAsync(WwBroker.Queue, Order.Serializer(), cancellationToken: stop);
        using var requests = WwClient.RecordRequests();
        Console.WriteLine(JsonSerializer.Serialize(new { addresses = node.Addresses.Select(static address => address.ToString()) }));
        while (await Task.Factory.StartNew(Console.ReadLine, TaskCreationOptions.LongRunning).WaitAsync(stop) is { } line)
        {
            var (load, time) = JsonSerializer.Deserialize<Request>(line)!;
            await TakeRoleAsync(node, load.IsLeader, stop);
            var round = await MeasureAsync(orders, requests, load.Call, time, stop);
            if (node.Groups[0].IsLeader != load.IsLeader)
            {
                throw new InvalidDataException($"the leader has changed during a round of '{load.Name}'");
            }

            Console.WriteLine(JsonSerializer.Serialize(round));
        }
    }

    private static async Task TakeRoleAsync(WetwareNode node, bool isLeader, CancellationToken stop)
    {
        var group = node.Groups[0];
        if (group.IsLeader != isLeader)
        {
            await node.Session.Members.TransferAsync(
                isLeader ? group.Node : group.Voters.First(voter => voter != group.Node),
                s_timeout,
                stop
            );
        }

        await Servers.UntilAsync(
            () => node.Groups[0].IsLeader == isLeader ? Task.FromResult(true) : throw new TimeoutException("the leader has not changed"),
            stop
        );
    }

    private static async Task<Round> MeasureAsync(
        MessageQueue<Order> orders,
        ActivitySource requests,
        HostedCall call,
        TimeSpan time,
        CancellationToken stop
    )
    {
        ReadOnlyMemory<byte> payload = RandomNumberGenerator.GetBytes(PayloadBytes);
        var order = Order.Like(payload.Span);
        var batch = Enumerable.Repeat(payload, call == HostedCall.Batch ? Load.BatchMessages : 1).ToArray();
        Func<ValueTask> caller = call switch
        {
            HostedCall.Batch => () => orders.Messages.PublishBatchAsync(batch, cancellationToken: CancellationToken.None),
            HostedCall.TypedAndTraced => PublishOrderAsync,
            _ => async () => HostLoads.Check((await orders.Messages.PublishAsync(payload, default, CancellationToken.None)).IsAccepted),
        };
        var allocated = GC.GetTotalAllocatedBytes();
        var round = await ClosedLoop.RunAsync(Enumerable.Repeat(caller, HostedLoad.InFlight / batch.Length), time, stop);
        allocated = GC.GetTotalAllocatedBytes() - allocated;

        var first = await orders.Messages.ScanAsync(cancellationToken: stop).FirstAsync(stop);
        var hasTrace = first.Headers.Span.IndexOf("traceparent"u8) >= 0;
        HostLoads.Check(call == HostedCall.TypedAndTraced ? hasTrace : !hasTrace);
        return round with
        {
            Operations = round.Operations * batch.Length,
            AllocatedBytes = allocated,
            PayloadBytes = first.Payload.Length + first.Headers.Length,
        };

        async ValueTask PublishOrderAsync()
        {
            using var request = requests.StartActivity("request");
            HostLoads.Check((await orders.PublishAsync(order, cancellationToken: CancellationToken.None)).IsAccepted);
        }
    }

    private sealed record Request(HostedLoad Load, TimeSpan Time);
}
