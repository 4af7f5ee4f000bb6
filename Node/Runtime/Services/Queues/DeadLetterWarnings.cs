using Microsoft.Extensions.Logging;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Platform.Net;
using Wetware.Host.Replication;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Services.Queues;

/// <summary>Logs that a queue was opened with a dead-letter setting that cannot work. Safe for concurrent use.</summary>
internal sealed class DeadLetterWarnings(IGroupRouter queues, ILogger logger)
{
    private readonly LogThrottle _lines = new(linesAtOnce: 20, secondsEach: 60, queues.Time);

    /// <summary>The last logged warning. It is not repeated, because all partitions of a queue have the same one.</summary>
    private string? _last;

    /// <summary>Checks a queue. If its group does not answer, nothing is logged.</summary>
    public async Task CheckAsync(string name, GroupId group, CancellationToken stop)
    {
        if (
            await DeadLetterCheck.WarnAsync(name, null, FindAsync).ConfigureAwait(false) is { } warning
            && Interlocked.Exchange(ref _last, warning) != warning
            && _lines.TryTake(out _)
        )
        {
            Log.DeadLettersCannotMove(logger, warning);
        }

        async Task<QueueInfo?> FindAsync(string queue) =>
            (await queues.AskAsync(QueueQuery.Find(queue).In(group), stop).ConfigureAwait(false)).Queue;
    }
}
