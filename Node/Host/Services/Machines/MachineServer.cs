using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Services.Queues;
using Wetware.Host.Sessions;
using Wetware.Protocol;
using Wetware.Protocol.Machines;
using Wetware.Protocol.Wire;
using Wetware.Rpc;
using Outcome = Wetware.Protocol.Outcome;

namespace Wetware.Host.Services.Machines;

/// <summary>The machines of applications for one session. Grants name machines, such as <c>machines.write=ledger</c>.</summary>
internal sealed class MachineServer(IGroupQueues groups, MachineLocator locator, SessionRights rights) : MachineService.IServer
{
    public async ValueTask CallAsync(CallContext<MachineService.CallParams.Reader, MachineService.CallResults.Builder> call)
    {
        var (name, bytes) = (PeerText.Read(call.Params.Name), call.Params.Request.Memory);
        PeerText.Require("a request", bytes.Length, ExceededLimit.Of(MachineLimits.RequestBytesMax));
        var header = MachineRequest.IsIn(bytes.Span) ? MachineRequest.Read(bytes.Span) : default;
        var request = header.Kind switch
        {
            _ when !MachineLimits.IsName(name) => throw new WetwareException(FailureReason.Invalid, MachineLimits.NameRule),
            MachineRequestKind.Execute when header.Session != 0 => new GroupRequest(default, RequestKind.Command, bytes),
            MachineRequestKind.OpenSession => new(
                default,
                RequestKind.Command,
                (header with { Session = 0, Account = rights.Number }).Encode()
            ),
            // The machine can read a query after its call was cancelled.
            MachineRequestKind.Query => new(default, call.Params.Stale ? RequestKind.StaleQuery : RequestKind.Query, bytes.ToArray()),
            _ => throw new WetwareException(FailureReason.Invalid, "the request is not one that clients can send to a machine"),
        };
        var isQuery = header.Kind == MachineRequestKind.Query;
        rights.Require(ServiceNames.Machines, isQuery ? GrantText.Read : GrantText.Write, name);
        using var turn = isQuery
            ? await rights.Life.Turns.ForItemAsync(call.Cancellation).ConfigureAwait(false)
            : default(AnswerTurns.Turn?);
        var outcome = await SendAsync(name, request, call.Cancellation).ConfigureAwait(false);
        OutcomeCodec.Write(call.Results.InitOutcome(), outcome);
    }

    public async ValueTask ListAsync(CallContext<MachineService.ListParams.Reader, MachineService.ListResults.Builder> call)
    {
        using var turn = await rights.Life.Turns.ForListAsync(call.Cancellation).ConfigureAwait(false);
        var machines = await locator.ListAsync(IsKnown, call.Cancellation).ConfigureAwait(false);
        var list = call.Results.InitMachines(machines.Length);
        for (var i = 0; i < machines.Length; i++)
        {
            MachineCodec.Write(list[i], machines[i]);
        }
    }

    private bool IsKnown(string name) =>
        rights.Allows(ServiceNames.Machines, GrantText.Read, name) || rights.Allows(ServiceNames.Machines, GrantText.Write, name);

    private async ValueTask<Outcome> SendAsync(string name, GroupRequest request, CancellationToken stop)
    {
        try
        {
            return await locator.FindAsync(name).ConfigureAwait(false) is { } group
                ? await groups.SendAsync(request with { Group = group }, stop).ConfigureAwait(false)
                : Outcome.Dropped("its group is being founded; see 'ww machine ls'");
        }
        catch (WetwareException failure) when (failure.Reason == FailureReason.Unavailable)
        {
            // A command that has reached its group has an outcome instead.
            return Outcome.Dropped(failure.Message);
        }
    }
}
