using System.Text;
using Microsoft.Extensions.Logging;
using Wetware.Host.Consensus;
using Wetware.Host.Platform.Net;
using Wetware.Queue;

namespace Wetware.Host.Services.Queues.Local;

/// <summary>Logs the dead letters that no handler logs. Only the leader does, so a replay stays quiet. Used on the Raft loop.</summary>
internal sealed class DeathLog(RaftGroup group, ILogger logger, TimeProvider time)
{
    private readonly LogThrottle _lines = new(linesAtOnce: 20, secondsEach: 1, time);

    public void Observe(QueueMachine machine)
    {
        if (machine.UnloggedDeaths is not { Queue: { } queue } deaths)
        {
            return;
        }

        if (group.Status is not { IsLeader: true, IsReady: true })
        {
            machine.UnloggedDeaths = default;
        }
        else if (_lines.TryTake(out _))
        {
            var name = Encoding.UTF8.GetString(queue);
            Log.MessagesDied(logger, deaths.Offset, name, deaths.Count - 1);
            machine.UnloggedDeaths = default;
        }
    }
}
