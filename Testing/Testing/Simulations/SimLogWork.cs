using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Storage;

namespace Wetware.Testing.Simulations;

/// <summary>
/// Schedules the background work of a node's log in virtual time. Each job completes after a delay, unless the node crashes first.
/// </summary>
internal sealed class SimLogWork(Simulation world, SimNode node) : ILogScheduler
{
    private readonly int _life = node.Life;

    /// <summary>The action that performs the log's pending write to the disk; null if no write is pending.</summary>
    public Action? Flushing { get; private set; }

    public void Flush(Action run)
    {
        Flushing = run;
        var micros = 1 + (long)world.Agenda.Random.Below((ulong)DiskMicros);
        FinishAt(Math.Max(node.StalledUntil, world.Agenda.Now + micros));
    }

    public void Store(GroupId group, Func<Action> run) => world.Agenda.After(DiskMicros, () =>
        {
            if (IsAlive)
            {
                node.Turn(new RaftEvent(RaftEventKind.Call, group) { Subject = run() });
            }
        });

    /// <summary>How slow the disk is. A slow disk is a fault, so it ends with the other faults, for reads as for writes.</summary>
    private long DiskMicros => world.IsHealing ? SimNetwork.HealedDelayMicrosMax : world.Options.SyncMicrosMax;

    private bool IsAlive => _life == node.Life && node.IsUp;

    private void FinishAt(long at) => world.Agenda.At(at, () =>
        {
            if (!IsAlive)
            {
                return;
            }

            if (world.Agenda.Now < node.StalledUntil)
            {
                FinishAt(node.StalledUntil);
                return;
            }

            var run = Flushing!;
            Flushing = null;
            run();
            node.Turn(new RaftEvent(RaftEventKind.Flushed, default));
        });
}
