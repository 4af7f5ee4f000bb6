using System.Collections.Concurrent;
using System.Diagnostics;
using System.Security.Cryptography;
using Wetware.Client;
using Wetware.Protocol.Queues;

namespace Wetware.AspNetCore.Api.Pipeline;

/// <summary>
/// A pool of unused command places for requests with idempotency keys. A place is a command session and a sequence number in it. The
/// receiver (the queues, or an application's state machine) executes each such pair only once. Safe for concurrent use.
/// </summary>
/// <param name="open">Opens a command session with a secret.</param>
internal sealed class CommandPlaces(Func<ulong, CancellationToken, Task<ulong>> open)
{
    /// <summary>
    /// How long an unused place stays valid in the pool. This is far less than the time after which the receiver ends an idle session.
    /// </summary>
    private static readonly TimeSpan s_idleMax = TimeSpan.FromMinutes(1);
    private readonly ConcurrentQueue<(CommandPlace Place, long Since)> _free = new();

    /// <summary>Takes a place that no command has used. Opens a new session if the pool is empty.</summary>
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

    /// <summary>
    /// Returns a place to the pool, with its sequence number raised by the session's window: the number of replies that a session keeps.
    /// The next command at that place overwrites the old reply, so call this only when no retry will ask for that reply.
    /// </summary>
    public void Release(CommandPlace place) =>
        _free.Enqueue((place with { Number = place.Number + QueueLimits.SessionWindow }, Stopwatch.GetTimestamp()));
}
