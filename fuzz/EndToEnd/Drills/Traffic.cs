using Wetware.Client;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>
/// Numbered messages to a queue in each group, and commands to the <c>Tally</c> state machine if the cluster has it. None may fail.
/// </summary>
internal sealed class Traffic
{
    private long _rounds;
    private long _commands;

    public List<string> Queues { get; } = [];

    public bool CallsMachine { get; set; }

    public async Task OpenAsync(WetwareSession session)
    {
        var machines = await session.Machines.ListAsync();
        CallsMachine = machines.Count > 0;
        await session.Queues.OpenAsync(Tally.Receipts);
        foreach (
            var group in (await session.Groups.ListAsync()).Select(static one => one.Id).Except(machines.Select(static one => one.Group))
        )
        {
            Queues.Add((await session.Queues.Placed(QueuePlacement.In(group)).OpenAsync($"q{group}")).Name);
        }

        await SendAsync(session);
    }

    /// <summary>
    /// Sends one round: a message to each queue, and a command to the state machine. Returns the number of rounds so far.
    /// </summary>
    public async Task<long> SendAsync(WetwareSession session)
    {
        var number = BitConverter.GetBytes(_rounds++);
        await Task.WhenAll(Queues.Select(async name => await (await session.Queues.FindAsync(name)).PublishAsync(number)));
        if (CallsMachine)
        {
            Expect.Equal(++_commands, BitConverter.ToInt64(await session.Machines.Get(Tally.Name).ExecuteAsync(number)));
        }

        return _rounds;
    }

    public async Task AuditAsync(WetwareSession session)
    {
        foreach (var name in Queues)
        {
            Expect.Equal(
                string.Join(' ', Enumerable.Range(0, (int)_rounds)),
                string.Join(' ', await Effects.ReadAsync(session, name)),
                name
            );
        }
    }
}
