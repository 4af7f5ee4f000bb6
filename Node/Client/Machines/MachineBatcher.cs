using System.Runtime.CompilerServices;
using Wetware.Core.Threading;
using Wetware.Protocol.Machines;

namespace Wetware.Client;

/// <summary>Joins the commands for one machine to one log entry. Each has a result of its own. Safe for concurrent use.</summary>
internal sealed class MachineBatcher(MachineLink link) : CommandBatcher<MachineCall, MachineStatus>(new())
{
    /// <summary>Bytes of commands in a batch, unless it has only one.</summary>
    private const int BytesMax = 256 << 10;

    protected override int SizeOf(MachineCall request) => MachineRequest.ItemBytes + request.Body.Length;

    protected override bool Fits(List<MachineCall> batch, MachineCall next, long bytes) =>
        batch.Count < MachineLimits.BatchCommandsMax && bytes <= BytesMax;

    /// <summary>If the replies outgrow what a session keeps, the machine applies only the first commands. The others go again.</summary>
    [AsyncMethodBuilder(typeof(PooledTaskBuilder))]
    protected override async ValueTask SendAsync(List<MachineCall> batch)
    {
        var answered = 0;
        try
        {
            while (answered < batch.Count)
            {
                var joined = MachineCall.Of(new(batch[0].BatchKind));
                for (var i = answered; i < batch.Count; i++)
                {
                    joined.Add(batch[i]);
                }

                var status = await link.SendAsync(joined, batch.Count == 1 ? batch[0].Cancellation : default).ConfigureAwait(false);
                answered = Answer(batch, answered, status, joined.Reply.Span);
                joined.Return();
            }
        }
        catch (Exception failure)
        {
            while (answered < batch.Count)
            {
                batch[answered++].SetException(failure);
            }
        }
    }

    /// <summary>Gives results to the commands from one on; without any, the status of the batch. Returns the first without one.</summary>
    private static int Answer(List<MachineCall> batch, int first, MachineStatus status, ReadOnlySpan<byte> results)
    {
        var next = first;
        while (next < batch.Count && MachineRequest.TryReadItem(ref results, out var reply, out var own))
        {
            batch[next++].SetResult(own, reply);
        }

        for (var isRefused = next == first; isRefused && next < batch.Count; next++)
        {
            batch[next].SetResult(status == MachineStatus.Ok ? MachineStatus.Malformed : status, default);
        }

        return next;
    }
}
