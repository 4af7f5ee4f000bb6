using Wetware.Linearizability.Fuzzing;

namespace Wetware.Linearizability.Sequential;

/// <summary>
/// Says who may call what. The concurrent calls of a group all belong to one client, an operation that runs once occurs once, and no
/// concurrent client waits, because time would then pass within another call, which no order can repeat.
/// </summary>
internal sealed class CallerRules(OperationSpec[] operations, int callsMax)
{
    public bool Allows(ConcurrentProgram<Invocation> program) =>
        program.Clients.SelectMany(static calls => calls).All(static call => call.IsOperation)
        && AreDistinct(program.Clients.SelectMany(calls => calls.Select(GroupOf).OfType<object>().Distinct()))
        && AreDistinct(program.Parts.SelectMany(static calls => calls).Where(RunsOnce).Select(static call => call.Operation));

    /// <summary>A similar program that is allowed.</summary>
    public ConcurrentProgram<Invocation> Arrange(ConcurrentProgram<Invocation> program)
    {
        if (Array.TrueForAll(operations, static one => one is { Group: null, RunsOnce: false }))
        {
            return program;
        }

        // Of the calls of an operation that runs once, a concurrent one stays.
        var made = new HashSet<int>();
        var clients = Array.ConvertAll(Regrouped(program.Clients), calls => WithoutRepeats(calls, made));
        var after = WithoutRepeats(program.After, made);
        return ConcurrentProgram<Invocation>.Of([WithoutRepeats(program.Before, made), .. clients, after]);
    }

    /// <param name="calls">A sequence of calls.</param>
    /// <param name="made">The operations that run once and have a call already.</param>
    public Invocation[] WithoutRepeats(Invocation[] calls, HashSet<int> made) =>
        Array.FindAll(calls, call => !RunsOnce(call) || made.Add(call.Operation));

    private static bool AreDistinct<T>(IEnumerable<T> items) => items.All(new HashSet<T>().Add);

    private object? GroupOf(Invocation call) => call.IsOperation ? operations[call.Operation].Group : null;

    private bool RunsOnce(Invocation call) => call.IsOperation && operations[call.Operation].RunsOnce;

    /// <summary>Gives the groups to the clients in turn, so that a producer and a consumer get different ones.</summary>
    private Invocation[][] Regrouped(Invocation[][] clients)
    {
        var groups = clients.SelectMany(static calls => calls).Select(GroupOf).OfType<object>().Distinct().ToList();
        var byClient = clients
            .SelectMany(
                (calls, client) =>
                    calls.Select(
                        (call, place) =>
                            (Call: call, Place: place, Client: GroupOf(call) is { } group ? groups.IndexOf(group) % clients.Length : client)
                    )
            )
            .OrderBy(static one => one.Place)
            .ToLookup(static one => one.Client, static one => one.Call);
        return [.. clients.Select((_, client) => byClient[client].Take(callsMax).ToArray())];
    }
}
