using Wetware.Core;
using Wetware.Raft;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Files;
using Wetware.Samples.RawCounter;

if (args is not [var folder, var text] || !long.TryParse(text, out var amount))
{
    Console.Error.WriteLine("usage: raw-counter FOLDER AMOUNT");
    return 2;
}

NodeId[] ids = [new(1), new(2), new(3)];
var replicas = ids.Select(id => new Replica(Open(id), ConfState.OfVoters(ids), (ulong)Random.Shared.NextInt64())).ToList();

// The Raft core has no clock. A server would tick from a timer.
Replica? leader;
while ((leader = replicas.Find(replica => replica.Node.SoftState.Role == Role.Leader)) is null)
{
    replicas.ForEach(replica => replica.Node.Tick());
    Settle();
}

var result = leader.Node.Propose(BitConverter.GetBytes(amount));
Settle();
Console.WriteLine($"the replicas have {string.Join(", ", replicas.Select(replica => replica.Value))}");
replicas.ForEach(replica => replica.Dispose());
return result == StepResult.Ok ? 0 : 1;

WriteAheadLog Open(NodeId id) =>
    WriteAheadLog.Open(new DiskFileSystem(Path.Combine(folder, $"{id}")), new() { Identity = new(Cluster: 1, id, Incarnation: 1) });

// The core has no network either. Here, a message is delivered by a method call.
void Settle()
{
    while (replicas.Find(replica => replica.Node.HasReady) is { } busy)
    {
        busy.Work(message => replicas[Array.IndexOf(ids, message.To)].Receive(message, busy));
    }
}
