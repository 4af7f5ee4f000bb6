using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol.Machines;

namespace Wetware.Client;

/// <summary>
/// Batches concurrent commands for one state machine into one log entry. Each command gets its own result. Safe for concurrent use.
/// </summary>
/// <remarks>
/// Invariants: the commands of a batch are answered in their order, and an answered command is never sent again. Each reply answers at
/// least one command, so a batch ends.
/// </remarks>
internal sealed class MachineBatcher(MachineLink link) : CommandBatcher<MachineCall, MachineStatus>(new(), GatheredMax)
{
    /// <summary>
    /// Only a full batch starts without waiting for more commands. The cluster replicates a batch as one block of bytes, so a command
    /// costs it far less than a queue's message does.
    /// </summary>
    public const int GatheredMax = MachineLimits.BatchCommandsMax;

    /// <summary>The maximum total bytes of the commands in a batch. A single command may exceed it.</summary>
    private const int BytesMax = 256 << 10;

    /// <summary>Whether a <see cref="HandlerAllowance"/> covers each of its commands.</summary>
    public bool IsConsuming { get; init; }

    protected override int SizeOf(MachineCall request) => MachineRequest.ItemBytes + request.Body.Length;

    protected override bool Fits(List<MachineCall> batch, MachineCall next, long bytes) =>
        batch.Count < MachineLimits.BatchCommandsMax && bytes <= BytesMax;

    /// <summary>
    /// Sends a batch. If the replies exceed the bytes that the cluster keeps for retries, the machine applies only the first commands, and
    /// the rest are sent again.
    /// </summary>
    [AsyncMethodBuilder(typeof(PooledTaskBuilder))]
    protected override async ValueTask SendAsync(List<MachineCall> batch)
    {
        var answered = 0;
        try
        {
            while (answered < batch.Count)
            {
                var joined = MachineCall.Of(IsConsuming ? MachineRequests.Consuming(batch[0].BatchKind) : new(batch[0].BatchKind));
                for (var i = answered; i < batch.Count; i++)
                {
                    joined.Add(batch[i]);
                }

                var status = await link.SendAsync(joined, batch.Count == 1 ? batch[0].Cancellation : default).ConfigureAwait(false);
                var first = answered;
                Answer(batch, ref answered, status, joined.Reply.Span);
                Invariant.Check(answered > first);
                joined.Return();
            }
        }
        catch (Exception failure)
        {
            while (answered < batch.Count)
            {
                batch[answered++].Fail(failure);
            }
        }
    }

    /// <summary>
    /// Assigns the results to the commands from index <paramref name="next"/> on, and advances that index past them. If there are no
    /// results, all these commands get the status of the batch.
    /// </summary>
    private static void Answer(List<MachineCall> batch, ref int next, MachineStatus status, ReadOnlySpan<byte> results)
    {
        var first = next;
        while (next < batch.Count && MachineRequest.TryReadItem(ref results, out var reply, out var own))
        {
            batch[next].Answer(own, reply);
            next++;
        }

        for (var isRefused = next == first; isRefused && next < batch.Count; next++)
        {
            batch[next].Answer(status == MachineStatus.Ok ? MachineStatus.Malformed : status, default);
        }
    }
}
