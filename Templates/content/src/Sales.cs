using Wetware.Client;

namespace Service;

public sealed class SalesState
{
    public Dictionary<string, long> Sold { get; } = [];
}

/// <summary>
/// A replicated state machine: commands are orders, queries are items, and replies are totals. Each copy applies the same commands, so
/// Apply must be deterministic. Take the time from Context, and do no I/O.
/// </summary>
public sealed class Sales : JsonMachine<SalesState, Order, string, long>
{
    public override long Query(string query) => State.Sold.GetValueOrDefault(query);

    protected override long Apply(Order command) => State.Sold[command.Item] = Query(command.Item) + command.Quantity;
}
