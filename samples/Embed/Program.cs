using System.Text;
using Wetware.Host;
using Wetware.Protocol.Routing;

var data = Directory.CreateTempSubdirectory("embed-").FullName;
await using var node = await WetwareNode.StartAsync(WetwareOptions.Default with { DataFolder = data });
var greetings = await node.Session.Queues.OpenAsync("greetings");
var replies = await node.Session.Queues.OpenAsync("replies");

// After this call, the message survives the loss of a minority of the nodes.
await greetings.PublishPooledAsync("hello"u8.ToArray());

// A message belongs to its consumer until it is acked. If the consumer stops, another one receives the message.
await foreach (var next in greetings.ConsumeAsync())
{
    await using var lease = next;
    Console.WriteLine(Encoding.UTF8.GetString(lease.Payload.Span));

    // Either both operations take effect or none.
    await node.Session.Queues.Transaction().Ack(lease).Publish(replies, "hello yourself"u8.ToArray()).CommitAsync();
    break;
}

await foreach (var peer in node.Session.QueryAsync(Query.All))
{
    Console.WriteLine($"{peer.Server == node.Server}");
}
