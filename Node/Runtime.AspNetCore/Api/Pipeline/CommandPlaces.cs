using System.Collections.Concurrent;
using System.Diagnostics;
using System.Security.Cryptography;
using Wetware.Client;
using Wetware.Protocol.Queues;

namespace Wetware.AspNetCore.Api.Pipeline;

/// <summary>The free places of a machine for the commands that have idempotency keys. Safe for concurrent use.</summary>
/// <param name="open">Opens a command session with a secret.</param>
internal sealed class CommandPlaces(Func<ulong, CancellationToken, Task<ulong>> open)
{
    /// <summary>Far less than the time after which the machine ends an idle session.</summary>
    private static readonly TimeSpan s_idleMax = TimeSpan.FromMinutes(1);
    private readonly ConcurrentQueue<(CommandPlace Place, long Since)> _free = new();

    /// <summary>Takes a number that no command has had.</summary>
    public async ValueTask<CommandPlace> TakeAsync(CancellationToken stop)
    {
        while (_free.TryDequeue(out var free))
        {
            if (Stopwatch.GetElapsedTime(free.Since) < s_idleMax)
            {
                return free.Place;
            }
        }

        var session = await open(BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong))), stop);
        for (var number = 2UL; number <= QueueLimits.SessionWindow; number++)
        {
            _free.Enqueue((new(session, number), Stopwatch.GetTimestamp()));
        }

        return new(session, 1);
    }

    /// <summary>Frees a place whose reply nobody will ask for again.</summary>
    public void Release(CommandPlace place) =>
        _free.Enqueue((place with { Number = place.Number + QueueLimits.SessionWindow }, Stopwatch.GetTimestamp()));
}
