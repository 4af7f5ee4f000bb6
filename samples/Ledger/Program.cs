using System.Diagnostics;
using System.Text;
using Wetware.Client;
using Wetware.Host;
using Wetware.Samples.Ledger;

if (args is ["node", var data, .. var join])
{
    var options = WetwareOptions.Default with { DataFolder = data, Join = join, Machines = [new("ledger", () => new Ledger())] };
    await using var node = await WetwareNode.StartAsync(options);
    await node.Session.Machines.Get(Ledger.Contract).QueryAsync("bank");
    Console.WriteLine(node.Addresses[0]);
    await Console.In.ReadToEndAsync(); // A node ends with its parent.
    return;
}

var (folder, nodes, addresses) = (Directory.CreateTempSubdirectory("ledger-"), new List<Process>(), new List<string>());
try
{
    for (var i = 0; i < 3; i++)
    {
        string[] arguments = [typeof(Ledger).Assembly.Location, "node", Path.Combine(folder.FullName, $"{i}"), .. addresses];
        nodes.Add(
            Process.Start(
                new ProcessStartInfo("dotnet", arguments)
                {
                    UseShellExecute = false,
                    RedirectStandardInput = true,
                    RedirectStandardOutput = true,
                }
            )!
        );
        addresses.Add(await nodes[i].StandardOutput.ReadLineAsync() ?? throw new IOException("a node did not start"));
    }

    await using var client = await WetwareClient.ConnectAsync(addresses, WetwareClientOptions.Default);
    var ledger = client.Session.Machines.Get(Ledger.Contract);
    await ledger.ExecutePooledAsync(new("bank", "alice", 1_000));
    while (!(await client.Session.Groups.ListAsync()).All(group => group is { Voters.Length: 3, IsMoving: false }))
    {
        await Task.Delay(100);
    }

    await ledger.ExecutePooledAsync(new("alice", "carol", 250, Delay: TimeSpan.FromSeconds(1)));
    var transfers = Task.WhenAll(Enumerable.Range(0, 500).Select(_ => ledger.ExecuteAsync(new("alice", "bob", 1))));
    nodes[0].Kill();
    Console.WriteLine("killed the first node during 500 transfers of 1 cent");
    await transfers;

    var payment = await (await client.Session.Queues.OpenAsync("payments")).FollowAsync().FirstAsync();
    Console.WriteLine($"event: {Encoding.UTF8.GetString(payment.Payload.Span)}");
    foreach (var account in new[] { "alice", "bob", "carol", "bank" })
    {
        Console.WriteLine($"{account}: {await ledger.QueryPooledAsync(account)}");
    }
}
finally
{
    nodes.ForEach(node => node.Kill());
    nodes.ForEach(node => node.WaitForExit());
    folder.Delete(recursive: true);
}
