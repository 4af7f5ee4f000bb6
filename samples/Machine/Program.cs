using Wetware.Host;
using Wetware.Samples.Machine;

var options = WetwareOptions.Default with
{
    DataFolder = args is [var data] ? data : "data",
    Machines = [new("counter", () => new Counter())],
};
await using var node = await WetwareNode.StartAsync(options);

// It takes effect once, through any node or client, even if the leader dies.
var total = await node.Session.Machines.Get("counter").ExecuteAsync(BitConverter.GetBytes(5L));
Console.WriteLine(BitConverter.ToInt64(total));
