using System.Text;
using Wetware.Client;

if (args.Length == 0)
{
    Console.Error.WriteLine("usage: client MULTIADDR...");
    return 2;
}

// A program that uses a cluster without running a node only needs the package Wetware.Client.
await using var client = await WetwareClient.ConnectAsync(args, WetwareClientOptions.Default);
var orders = await client.Session.Queues.OpenAsync("orders");
await orders.PublishPooledAsync("tea"u8.ToArray());
await foreach (var next in orders.ConsumeAsync())
{
    await using var lease = next;
    Console.WriteLine(Encoding.UTF8.GetString(lease.Payload.Span));
    await lease.AckPooledAsync();
    break;
}

var stats = await orders.StatsAsync();
Console.WriteLine($"{stats.Acked} of {stats.Accepted} orders done");
return 0;
