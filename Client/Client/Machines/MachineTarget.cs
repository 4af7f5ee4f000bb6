using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol;
using Wetware.Protocol.Machines;
using Wetware.Rpc;

namespace Wetware.Client;

/// <summary>
/// Delivers the requests for one state machine to the node to which a session is connected at that moment: by RPC, or directly if the node
/// is in this process. Safe for concurrent use.
/// </summary>
/// <param name="source">Provides the connected node, and another one if that node is lost.</param>
/// <param name="name">The name of the machine. The node finds the Raft group that runs it.</param>
/// <param name="isStale">Whether a replica answers queries from its own state, which may be out of date.</param>
internal sealed class MachineTarget(PinnedSession source, string name, bool isStale) : ICommandTarget
{
    public bool IsRecovering => source.Owner is { IsRecovering: true };

    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    public async ValueTask<Outcome> ProposeAsync(
        GroupId group,
        ReadOnlyMemory<byte> command,
        PooledBuffer reply,
        CancellationToken cancellationToken
    )
    {
        var services = source.Current;
        var (machines, wasLost) = (services.Machines, services.IsLost);
        var changes = MachineRequest.Read(command.Span).HasCommands;
        try
        {
            Outcome outcome;
            if (machines.Capability.TryGetServer<IServerWrapper>(out var wrapper) && wrapper.Inner is ILocalMachines local)
            {
                outcome = await local.CallAsync(name, command, isStale, reply, cancellationToken).ConfigureAwait(false);
            }
            else
            {
                using var answer = machines.Call(name, command.Span, isStale, cancellationToken);
                outcome = OutcomeCodec.Read((await answer.ConfigureAwait(false)).Outcome, reply);
            }

            return outcome is { Kind: OutcomeKind.Committed, Reply.IsEmpty: true } ? Outcome.Unknown("its reply is empty") : outcome;
        }
        catch (RpcException failure) when (!changes)
        {
            if (!await source.RecoverAsync(services, failure, cancellationToken).ConfigureAwait(false))
            {
                throw;
            }

            return Outcome.Dropped(failure.Message);
        }
        catch (RpcException lost) when (lost.Type == RpcErrorType.Disconnected)
        {
            return await LostCommand.OutcomeAsync(source, services, wasLost, lost, cancellationToken).ConfigureAwait(false);
        }
        catch (RpcException failure) when (!IsBeforeProposal(failure.Reason))
        {
            throw new WetwareException(FailureReason.OutcomeUnknown, failure.Message, failure);
        }
    }

    private static bool IsBeforeProposal(FailureReason reason) =>
        reason
            is FailureReason.Denied
                or FailureReason.NotFound
                or FailureReason.Invalid
                or FailureReason.TooLarge
                or FailureReason.Exhausted
                or FailureReason.Unsupported;
}
