using System.Buffers.Binary;
using Wetware.Core;
using Wetware.Protocol.Machines;

namespace Wetware.Client;

/// <summary>
/// Sends requests to one state machine, in one incarnation of the cluster (until it is restored or recovered). Safe for concurrent use.
/// </summary>
/// <remarks>
/// The reply to a batch of commands can be large. So the command session, in which the cluster keeps replies for retries, has only as many
/// slots as there can be batches in flight. Invariant: a sender of stale queries sends no command, and so opens no session.
/// </remarks>
internal sealed class MachineSender(PinnedSession source, string name, bool isStale)
    : CommandSender<MachineStatus>(new MachineTarget(source, name, isStale), group: default, MachineBatcher.InFlightMax)
{
    public bool HasEnded => source.HasEnded;

    protected override string Awaited => $"machine '{name}'";

    protected override async Task<ulong> OpenSessionAsync(ulong secret)
    {
        Invariant.Check(!isStale);
        var call = MachineCall.Of(MachineRequests.OpenSession(secret));
        var status = await SendAsync(call, CancellationToken.None).ConfigureAwait(false);
        var session =
            status == MachineStatus.Ok && BinaryPrimitives.TryReadUInt64LittleEndian(call.Reply.Span, out var number)
                ? number
                : throw new WetwareException($"machine '{name}' has opened no session: {status}");
        call.Return();
        return session;
    }

    protected override bool IsSessionUnknown(MachineStatus status) => status == MachineStatus.SessionUnknown;

    /// <summary>The error for a refused command. Unless space has run out, the usual cause is a stopped machine.</summary>
    protected override WetwareException Refuse(in Protocol.Outcome outcome) =>
        outcome.IsFull ? outcome.ToRefusal() : new(FailureReason.Unavailable, outcome.Reason);
}
