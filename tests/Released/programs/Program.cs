// An application that uses what its release offered. Its argument is an empty folder. It throws if a result is wrong.
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using Microsoft.Extensions.Caching.Distributed;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host;
using Wetware.Host.Hosting;
using Wetware.Protocol.Queues;
using Wetware.Protocol.Routing;
#if !V0_1
using Wetware.Client.Hosting;
using Wetware.Extensions;
using Wetware.Protocol.Machines;
#endif

var builder = WebApplication.CreateEmptyBuilder(new());
builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
builder.Configuration.AddInMemoryCollection([new("Wetware:DataFolder", args[0])]);
builder.Services.AddRouting().AddWetware(
    builder.Configuration.GetSection("Wetware"),
    options => options with { Listen = ["/ip4/127.0.0.1/tcp/0"], FoundAfter = TimeSpan.Zero, Processes = options.Processes with { } }
);
#if !V0_1
var handled = new TaskCompletionSource<long>(TaskCreationOptions.RunContinuationsAsynchronously);
builder.Services.AddSingleton(handled).AddQueueConsumer<long, Handler>("handled", Json.Numbers);
builder.Services.AddWetwareMachine<Sum>("sum").AddWetwareCache();
#endif
await using var app = builder.Build();
#if !V0_1 && !V0_2
Wetware.AspNetCore.WetwareEndpoints.MapWetware(app, Wetware.AspNetCore.WetwareEndpointOptions.Default with { AllowAnonymous = true });
#endif
await app.StartAsync();
var node = app.Services.GetRequiredService<WetwareNode>();
await node.WhenReadyAsync();
var session = node.Session;
Check((await session.FirstAsync(Query.All)) is null or { Peer.IsNone: false } && node.Groups.Count > 0);

await using (var client = await WetwareClient.ConnectAsync([node.Addresses[0].ToString()], WetwareClientOptions.Default))
{
    Check(client.Session.Peer == node.Peer);
    var raw = await client.Session.Queues.OpenAsync("numbers", new QueueOptions(AttemptsMax: 3));
    var typed = await session.Queues.OpenAsync("numbers", Json.Numbers, raw.Options);
    var parts = await session.Queues.FindPartitionedAsync("numbers");
    Check((await Read(raw.PublishAsync("0"u8.ToArray()))).Offset == 0);
    Check((await Read(typed.PublishAsync(1))).Offset == 1);
    Check((await Read(parts.PublishAsync("2"u8.ToArray()))).Offset == 2);
    await foreach (var lease in typed.ConsumeAsync())
    {
        Check(lease.Value == (long)lease.Message.Offset && !lease.Message.Lost.IsCancellationRequested);
        if (lease.Value == 2)
        {
            await Read(session.Queues.Transaction().Ack(lease).Put("done", "yes"u8.ToArray()).CommitAsync());
            break;
        }

        await End(lease.Value == 0 ? lease.AckAsync() : lease.NackAsync(TimeSpan.FromHours(1)));
    }

    Check((await raw.ScanAsync().SingleAsync()).Offset == 1);
    var done = await client.Session.Keys.GetAsync("done");
    Check(await session.Keys.PutAsync("done", "twice"u8.ToArray(), new() { ExpectedRevision = done!.Revision }) > done.Revision);
    Check(await Failure(session.Keys.DeleteAsync("done", done.Revision)) == FailureReason.Conflict);
    Check(await Failure(session.Queues.OpenAsync("numbers")) == FailureReason.Conflict);
    await session.Queues.DeleteAsync("numbers");
    Check(await Failure(raw.StatsAsync()) == FailureReason.NotFound);
}

#if !V0_1
await (await session.Queues.OpenAsync("handled", Json.Numbers)).PublishAsync(7);
Check(await handled.Task == 7);
var sum = session.Machines.Get(Sum.Contract);
Check(await sum.ExecuteAsync(5) == 5 && await sum.QueryAsync(0) == 5);
Check(await (await session.Queues.OpenLogAsync("log")).AppendAsync(new byte[1], expectedOffset: 0) == 0);
await using (var held = await session.Locks.AcquireAsync("job", new() { TimeToLive = TimeSpan.FromMinutes(10) }))
{
    Check((await session.Locks.GetHoldersAsync("job")).Single().FencingToken == held.FencingToken);
}

Check(app.Services.GetService<IDistributedCache>() is not null);
#endif
#if !V0_1 && !V0_2
using var http = new HttpClient();
Check(await http.GetStringAsync(app.Urls.Single() + "/v1/keys/done") == "twice");
#endif
#if !V0_1 && !V0_2 && !V0_3
var once = await ((IQueueClient)session.Queues).OpenAsync("once", Json.Numbers);
for (var repeat = 0; repeat < 2; repeat++)
{
    Check((await once.PublishPooledAsync(1, new() { IdempotencyKey = "publish" })).Offset == 0);
    Check(await sum.ExecutePooledAsync(2, "command") == 7);
}

Check(await sum.QueryPooledAsync(0) == 7 && ((WetwareRuntime)node).Conditions is not null);
#endif
#if !V0_1 && !V0_2 && !V0_3 && !V0_4
var results = new PublishResult[2];
await once.PublishBatchAsync([2, 3], results);
Check(results[1].Offset == 2 && (await session.GetLineageAsync()).Count == 1);
#endif
await app.StopAsync();
Check(node.Completion.IsCompletedSuccessfully);

static void Check(bool holds, [CallerArgumentExpression(nameof(holds))] string what = "")
{
    if (!holds)
    {
        throw new InvalidOperationException($"wrong: {what}");
    }
}

static async Task<FailureReason?> Failure(Task call)
{
    await call.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    return (call.Exception?.InnerException as WetwareException)?.Reason;
}

// Programs of the first release could read a result twice.
static async Task<T> Read<T>(ValueTask<T> result)
{
#if V0_1
    await result;
#endif
    return await result;
}

static async Task End(ValueTask result)
{
#if V0_1
    await result;
#endif
    await result;
}

[JsonSerializable(typeof(long))]
partial class Json : JsonSerializerContext
{
    public static JsonPayloadSerializer<long> Numbers => new(Default.Int64);
}

#if !V0_1
class Handler(TaskCompletionSource<long> handled) : IQueueHandler<long>
{
    public ValueTask HandleAsync(QueueMessage<long> message, CancellationToken cancellationToken)
    {
        handled.TrySetResult(message.Value);
        return default;
    }
}

class Sum() : ReplicatedMachine<long, long, long>(Contract)
{
    private long _sum;

    public static MachineContract<long, long, long> Contract { get; } = new("sum", Json.Numbers, Json.Numbers, Json.Numbers);

    public override long Apply(MachineContext context, long command) => _sum += command;

    public override long Query(long query) => _sum;

    public override void Save(Stream output, int version) => output.Write(BitConverter.GetBytes(_sum));

    public override void Load(Stream input, int version) => _sum = new BinaryReader(input).ReadInt64();
}
#endif
