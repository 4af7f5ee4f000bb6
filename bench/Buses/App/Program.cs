using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Wetware.Bench.Buses.App;
using Wetware.Client;
using Wetware.Measuring.Loops;
using Wetware.Wolverine;
using Wolverine;
using Wolverine.RabbitMQ;

// Arguments: the name of the queue, then either the addresses of the Wetware nodes or one AMQP URL of RabbitMQ. Each line of input has a
// number of callers and a duration in milliseconds. The program runs such a round, and prints its result as JSON.
const ushort Prefetch = 1_000;
var (queue, addresses) = (args[0], args[1..]);
var pending = new PendingOrders();
var builder = Host.CreateEmptyApplicationBuilder(null);
builder.UseWolverine(options =>
{
    options.Services.AddSingleton(pending);
    if (addresses[0].StartsWith("amqp:", StringComparison.Ordinal))
    {
        options
            .UseRabbitMq(new Uri(addresses[0]))
            .DisableDeadLetterQueueing()
            .ConfigureChannelCreation(static channel =>
            {
                channel.PublisherConfirmationsEnabled = true;
                channel.PublisherConfirmationTrackingEnabled = true;
            });
        options.PublishMessage<Order>().ToRabbitQueue(queue).SendInline();
        options.ListenToRabbitQueue(queue).ProcessInline().PreFetchCount(Prefetch);
    }
    else
    {
        builder.Configuration["Wetware:Join"] = string.Join(',', addresses);
        builder.AddWetwareClient();
        options.PublishMessage<Order>().ToWetwareQueue(queue).SendInline();
        options.ListenToWetwareQueue(queue).ProcessInline().PreFetchCount(Prefetch);
    }
});
using var host = builder.Build();
await host.StartAsync();

var text = new string('x', 100);
while (await Console.In.ReadLineAsync() is { } line)
{
    var (callers, time) = (int.Parse(line.Split(' ')[0]), TimeSpan.FromMilliseconds(int.Parse(line.Split(' ')[1])));
    var round = await ClosedLoop.RunAsync(Enumerable.Repeat(OrderAsync, callers), time, CancellationToken.None);
    Console.WriteLine(JsonSerializer.Serialize(round));
}

await host.StopAsync();

// An operation ends when the send is confirmed and the handler has run. So a lost message fails the round.
async ValueTask OrderAsync()
{
    var (number, handled) = pending.Add();
    await host.MessageBus().SendAsync(new Order(number, text));
    await handled;
}
