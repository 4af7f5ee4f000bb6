using Wetware.Host.Consensus.StateMachines;
using Wetware.Protocol;
using Wetware.Queue;

namespace Wetware.Host.Services.Queues.Local;

/// <summary>A query on its way to the loop, which writes the answer to the caller's buffer. Reused.</summary>
internal sealed class MachineQuery
{
    public MachineQuery() => Ask = Answer;

    /// <summary>Answers the query from the current state. Must be called on the loop.</summary>
    public Action Ask { get; }

    public (IStateMachine Machine, ReadOnlyMemory<byte> Query, PooledBuffer Answer) Request { get; set; }

    /// <summary>The payload because of which there is no answer; null if there is one.</summary>
    public DamagedPayload? Damaged { get; private set; }

    private void Answer()
    {
        var (machine, query, answer) = Request;
        try
        {
            Damaged = null;
            answer.Clear();
            machine.Query(query.Span, answer);
        }
        catch (DamagedPayloadException failure)
        {
            Damaged = failure.Payload;
        }
    }
}
