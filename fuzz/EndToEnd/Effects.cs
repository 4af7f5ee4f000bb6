using Wetware.Client;
using Wetware.Linearizability;

namespace Wetware.Fuzz.EndToEnd;

/// <summary>Calls that must each leave exactly one message in a queue if they succeeded, and none if they failed.</summary>
internal sealed class Effects(string queueName)
{
    private readonly Dictionary<long, CallOutcome> _outcomes = [];

    public static async Task<List<long>> ReadAsync(WetwareSession session, string name) =>
        await (await session.Queues.FindAsync(name))
            .ScanAsync()
            .Select(static message => BitConverter.ToInt64(message.Payload.Span))
            .ToListAsync();

    public void Note(long id, CallOutcome outcome) => _outcomes[id] = outcome;

    /// <summary>Returns a description of what is still missing; null if nothing is.</summary>
    public async Task<string?> AuditAsync(WetwareSession session)
    {
        var stored = new HashSet<long>();
        foreach (var id in await ReadAsync(session, queueName))
        {
            Violation.Unless(stored.Add(id), $"'{queueName}' has the effect of call {id} twice");
            Violation.Unless(
                _outcomes.GetValueOrDefault(id, CallOutcome.Failed) != CallOutcome.Failed,
                $"'{queueName}' has the effect of call {id}, which failed"
            );
        }

        var missing = _outcomes
            .Where(one => one.Value == CallOutcome.Known && !stored.Contains(one.Key))
            .Select(static one => one.Key)
            .ToList();
        return missing.Count == 0 ? null : $"'{queueName}' lacks the effects of the acknowledged calls {string.Join(", ", missing)}";
    }
}
