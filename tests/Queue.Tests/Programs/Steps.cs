using Wetware.Protocol.Queues;
using Wetware.Testing;

namespace Wetware.Queue.Tests.Programs;

/// <summary>A client sends a command, with or without a session. The <c>QueueMachine</c> must reply like the model.</summary>
internal sealed class Send(Request request, int session) : Step<ReplicaPair, QueueWorld>
{
    public override IEnumerable<Step<ReplicaPair, QueueWorld>> Simpler =>
        [.. session == 0 ? [] : new[] { new Send(request, 0) }, .. request.Simpler.Select(simpler => new Send(simpler, session))];

    public override bool Pre(QueueWorld world) => session <= world.Sessions.Count && request.Makes(world);

    public override QueueWorld Run(QueueWorld world) => world.Send(request.Command(world), session);

    public override string ToString() => session == 0 ? $"{request}" : $"in session {session}: {request}";

    protected override void Verify(ReplicaPair actual, QueueWorld world) => Verify(actual, world, world.Last!);

    internal static void Verify(ReplicaPair actual, QueueWorld world, Sent sent)
    {
        Assert.Equal(QueueWorld.Text(world.Reply), QueueWorld.Text(actual.Apply(sent.Time, sent.Bytes)));
        Assert.All(world.Model.Queues, queue => Assert.Equal(queue.Stats, actual.Stats(queue.Number) with { Oldest = 0 }));
        Assert.Equal(
            world.Model.Queues.Select(queue => queue.Options),
            actual.Ask(QueueQuery.Queues).Queues.Select(queue => queue.Options)
        );
        foreach (var queue in world.Model.Queues)
        {
            var scan = QueueQuery.Scan(new((uint)queue.Number), 0, 1_000, deadOnly: true) with { IncludesLetters = true };
            Assert.Equal(
                queue
                    .Messages.Where(one => one.Letter is not null || one.State == MessageState.Dead)
                    .Select(one => (one.Offset, one.Letter)),
                actual.Ask(scan).Entries.Select(one => (one.Offset, one.DeadLetter))
            );
            Assert.Equal(
                queue.Messages.Where(one => one.LastError is not null).Select(one => (one.Offset, one.LastError)),
                actual.Ask(QueueQuery.ScanOf(ScanIndex.Retries, scan.Queue, 0, 1_000)).Entries.Select(one => (one.Offset, one.Retry?.Error))
            );
        }

        Assert.Equal(ModelKeys.Text(world.Model.Keys.All.Values), ModelKeys.Text(actual.Ask(QueueQuery.List(default)).Keys));
        Assert.Equal(ModelKeys.Text(world.Model.Keys.Changes), ModelKeys.Text(actual.Ask(QueueQuery.Changes(default, 1)).Keys));
    }
}

/// <summary>A client that received no reply sends the command again. Counted back from the newest.</summary>
internal sealed class Retry(int back) : Step<ReplicaPair, QueueWorld>
{
    public override IEnumerable<Step<ReplicaPair, QueueWorld>> Simpler => Shrinking.Number(back).Select(less => new Retry(less));

    public override bool Pre(QueueWorld world) => back < world.Sent.Count;

    public override QueueWorld Run(QueueWorld world) => world.Send(world.Sent[^(back + 1)] with { Time = world.Now });

    public override string ToString() =>
        back == 0 ? "again: the last command of a session" : $"again: the command of a session {back} before the last";

    protected override void Verify(ReplicaPair actual, QueueWorld world) => Send.Verify(actual, world, world.Last!);
}

/// <summary>Time passes; or a new leader with a slow clock stamps the commands from now on.</summary>
internal sealed class Wait(int milliseconds) : Step<ReplicaPair, QueueWorld>
{
    public override IEnumerable<Step<ReplicaPair, QueueWorld>> Simpler =>
        Shrinking.Number(milliseconds).Skip(1).Select(less => new Wait(less));

    public override bool Pre(QueueWorld world) => milliseconds > 0 || world.Now > (ulong)-milliseconds;

    public override QueueWorld Run(QueueWorld world) => world with { Now = world.Now + (ulong)milliseconds, Last = null };

    public override string ToString() => $"wait {milliseconds} ms";

    protected override void Verify(ReplicaPair actual, QueueWorld world) { }
}

/// <summary>One replica restarts from its snapshot.</summary>
internal sealed class Restart : Step<ReplicaPair, QueueWorld>
{
    public override QueueWorld Run(QueueWorld world) => world with { Last = null };

    public override string ToString() => "restart the second replica from its snapshot";

    protected override void Verify(ReplicaPair actual, QueueWorld world) => actual.Restart();
}

/// <summary>Captures the state, or writes a state that was captured some steps ago.</summary>
internal sealed class Capture(bool isWritten) : Step<ReplicaPair, QueueWorld>
{
    public override bool Pre(QueueWorld world) => world.IsCaptured == isWritten;

    public override QueueWorld Run(QueueWorld world) => world with { IsCaptured = !isWritten, Last = null };

    public override string ToString() => isWritten ? "write the captured state" : "capture the state";

    protected override void Verify(ReplicaPair actual, QueueWorld world)
    {
        if (isWritten)
        {
            actual.Write();
        }
        else
        {
            actual.Capture();
        }
    }
}
