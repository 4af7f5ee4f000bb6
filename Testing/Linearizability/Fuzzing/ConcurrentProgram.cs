using FsCheck;
using FsCheck.Fluent;
using Wetware.Core;
using Wetware.Linearizability.Reports;

namespace Wetware.Linearizability.Fuzzing;

/// <summary>
/// A generated test program: the calls of each concurrent client, and the calls that run alone before and after them, as client 0.
/// </summary>
internal sealed record ConcurrentProgram<TInput>(TInput[] Before, TInput[][] Clients, TInput[] After)
{
    /// <summary>The size parameter that FsCheck's generators reach by the last program of a test, as in FsCheck's own runner.</summary>
    public const int SizeMax = 100;

    /// <summary>How many calls may have taken a branch before the one that is overlapped. More would only make the runs longer.</summary>
    private const int LaterCallsMax = 6;

    public int Count => Before.Length + Clients.Sum(static calls => calls.Length) + After.Length;

    public TInput[][] Parts => [Before, .. Clients, After];

    /// <summary>The program with these <see cref="Parts"/>: Before, each client, and After. Clients without calls are dropped.</summary>
    public static ConcurrentProgram<TInput> Of(TInput[][] parts) =>
        new(parts[0], Array.FindAll(parts[1..^1], static calls => calls.Length > 0), parts[^1]);

    /// <param name="calls">Generates the calls.</param>
    /// <param name="random">The source of all random choices.</param>
    /// <param name="clientsMax">The maximum number of clients.</param>
    /// <param name="callsMax">The maximum number of calls of each client.</param>
    /// <param name="progress">
    /// The progress of the test, from 0 to 1. The generated values grow with it; it starts with small ones because they collide more often.
    /// </param>
    public static ConcurrentProgram<TInput> Draw(Gen<TInput> calls, Prng random, int clientsMax, int callsMax, double progress)
    {
        var clients = Enumerable.Range(0, random.Between(Math.Min(2, clientsMax), clientsMax));
        return new(Some(0), [.. clients.Select(_ => Some(1))], Some(1));

        TInput[] Some(int least) => calls.Sample(random.Between(least, callsMax), new Rnd(random.Next()), 2 + (int)(progress * SizeMax));
    }

    /// <summary>
    /// A program of this shape that makes a sequence of calls up to one that takes a certain branch, and overlaps the last few. Its other
    /// calls may give way to calls from the sequence, whose keys exist by then, or to those that take the same branch. For example, few
    /// random transfers have two valid accounts, and a deadlock needs two that do.
    /// </summary>
    /// <param name="boundary">The sequence and the branch.</param>
    /// <param name="random">The source of all random choices.</param>
    /// <param name="mayOverlap">Whether a call may be made by a concurrent client.</param>
    public ConcurrentProgram<TInput> AtBranch(Boundary<TInput> boundary, Prng random, Func<TInput, bool> mayOverlap)
    {
        var sequence = boundary.Sequence;
        var positions = Array.FindAll(boundary.Positions, at => mayOverlap(sequence[at]));
        if (positions.Length == 0)
        {
            return this;
        }

        var made = sequence[..(1 + positions[random.Chance(0.5) ? 0 : random.Between(0, Math.Min(positions.Length - 1, LaterCallsMax))])];
        var last = Enumerable.Reverse(made).Take(random.Between(1, Clients.Length)).TakeWhile(mayOverlap).ToArray();
        var earlier = made.Where(mayOverlap).ToArray();
        var sameChance = random.Chance(0.3) ? 1 : 0.25;
        var clients = Array.ConvertAll(Clients, calls => Array.ConvertAll(calls, Vary));
        foreach (var (client, call) in last.Index())
        {
            clients[client][0] = call;
        }

        // A repeated call shows whether its first effect was lost.
        return new(made[..^last.Length], clients, [.. After, .. clients.Select(static calls => calls[0])]);

        TInput Vary(TInput own) =>
            random.Between(0, 3) switch
            {
                _ when random.Chance(sameChance) => sequence[positions[random.Between(0, positions.Length - 1)]],
                0 => last[0],

                // The oldest item is the next to be evicted.
                1 => earlier[random.Chance(0.4) ? 0 : random.Between(0, earlier.Length - 1)],
                _ => own,
            };
    }

    /// <summary>Converts each call. The function also gets the index in <c>Parts</c> of the call's part.</summary>
    public ConcurrentProgram<T> Select<T>(Func<TInput, int, T> convert) =>
        ConcurrentProgram<T>.Of([.. Parts.Select((calls, part) => Array.ConvertAll(calls, call => convert(call, part)))]);

    /// <summary>
    /// Simpler programs, the most promising first: with a range of calls removed, long ranges first; with a client's call moved to Before
    /// or After; and with one call simplified.
    /// </summary>
    public IEnumerable<ConcurrentProgram<TInput>> Shrink(Func<TInput, IEnumerable<TInput>> simpler)
    {
        var parts = Parts;
        for (var run = parts.Max(static calls => calls.Length); run > 0; run /= 2)
        {
            for (var part = 0; part < parts.Length; part++)
            {
                for (var at = 0; at < parts[part].Length; at += run)
                {
                    yield return With(parts, (part, [.. parts[part].Take(at), .. parts[part].Skip(at + run)]));
                }
            }
        }

        for (var part = 1; part <= Clients.Length; part++)
        {
            yield return With(parts, (0, [.. Before, parts[part][0]]), (part, parts[part][1..]));
            yield return With(parts, (parts.Length - 1, [parts[part][^1], .. After]), (part, parts[part][..^1]));
        }

        foreach (var (part, calls) in parts.Index())
        {
            foreach (var (at, call) in calls.Index())
            {
                foreach (var other in simpler(call))
                {
                    yield return With(parts, (part, [.. calls[..at], other, .. calls[(at + 1)..]]));
                }
            }
        }
    }

    public override string ToString()
    {
        (string Name, TInput[] Calls)[] parts =
        [
            ("first", Before),
            .. Clients.Select(static (calls, client) => ($"client {client}", calls)),
            ("then", After),
        ];
        return string.Join(
            '\n',
            from part in parts
            where part.Calls.Length > 0
            let calls = part.Calls.Select(static call => ValueText.Of(call))
            select $"  {part.Name}: {string.Join("; ", Repeats.Fold(calls, static call => call, static call => call))}"
        );
    }

    private static ConcurrentProgram<TInput> With(TInput[][] parts, params (int Part, TInput[] Calls)[] changes)
    {
        TInput[][] changed = [.. parts];
        Array.ForEach(changes, change => changed[change.Part] = change.Calls);
        return Of(changed);
    }
}
