using System.Buffers;
using System.Runtime.CompilerServices;
using System.Text;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Consensus.Alarms;
using Wetware.Host.Consensus.Proposals;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Host.Replication;
using Wetware.Host.Sessions;
using Wetware.Protocol;
using Wetware.Protocol.Machines;
using Wetware.Protocol.Wire;
using Wetware.Rpc;
using Outcome = Wetware.Protocol.Outcome;

namespace Wetware.Host.Services.Machines;

/// <summary>
/// The service for application state machines, for one session. Grants name machines, such as <c>machines.write=ledger</c>.
/// </summary>
/// <remarks>
/// Invariants: a request that needs only the right to read never enters the log. A batch of commands keeps its header, by whose session and
/// number the replicas recognize a retry, and loses none of its commands.
/// </remarks>
internal sealed class MachineServer(
    IGroupRouter groups,
    MachineLocator locator,
    MachineAdmin admin,
    CommandBudget commandBudget,
    SessionRights rights
) : MachineService.IServer, ILocalMachines
{
    private readonly CommandLimiter _limiter = commandBudget.NewLimiter();

    // The machine name of the last call. A call with the same name reuses this string instead of allocating one.
    private string _lastName = "";

    /// <summary>Returns whether an account shares the key namespace <see cref="IdempotencyKeys.Anonymous"/> with other accounts.</summary>
    public required Func<SessionRights, bool> SharesIdempotencyKeys { get; init; }

    [AsyncMethodBuilder(typeof(PooledTaskBuilder))]
    public async ValueTask CallAsync(CallContext<MachineService.CallParams.Reader, MachineService.CallResults.Builder> call)
    {
        var name = _lastName is var last && Ascii.Equals(call.Params.Name.Utf8, last) ? last : _lastName = PeerText.Read(call.Params.Name);
        var reply = PooledBuffer.Rent();
        var outcome = await CallAsync(name, call.Params.Request.DangerousGetMemory(), call.Params.Stale, reply, call.BorrowedCancellation)
            .ConfigureAwait(false);
        OutcomeCodec.Write(call.Results.InitOutcome(), outcome);
        reply.Return();
    }

    ValueTask<Outcome> ILocalMachines.CallAsync(
        string name,
        ReadOnlyMemory<byte> request,
        bool isStale,
        PooledBuffer reply,
        CancellationToken stop
    )
    {
        DirectCalls.RequireAlive(rights);
        return DirectCalls.AsCallAsync(CallAsync(name, request, isStale, reply, stop));
    }

    public async ValueTask ListAsync(CallContext<MachineService.ListParams.Reader, MachineService.ListResults.Builder> call)
    {
        using var permit = await rights.Life.Limiter.ForListAsync(call.Cancellation).ConfigureAwait(false);
        var machines = await locator.ListAsync(IsKnown, call.Cancellation).ConfigureAwait(false);
        var list = call.Results.InitMachines(machines.Length);
        for (var i = 0; i < machines.Length; i++)
        {
            MachineCodec.Write(list[i], machines[i]);
        }
    }

    public async ValueTask ChangeAsync(CallContext<MachineService.ChangeParams.Reader, MachineService.ChangeResults.Builder> call)
    {
        var change = (MachineChange)call.Params.Kind;
        var name = PeerText.Read(call.Params.Name);
        var newName = PeerText.Read(call.Params.NewName);
        if (!MachineLimits.IsName(name) || (change == MachineChange.Rename && !MachineLimits.IsName(newName)))
        {
            throw new WetwareException(FailureReason.Invalid, MachineLimits.NameRule);
        }

        rights.Require(ServiceNames.MemberAdmin, GrantText.Change, "");
        rights.Require(ServiceNames.Machines, GrantText.Write, name);
        await admin.ChangeAsync(change, name, newName, call.Cancellation).ConfigureAwait(false);
    }

    /// <summary>
    /// Gives each command with an idempotency key an alias: the key hashed with the account, which is the form that the HTTP API uses. So a
    /// retry is deduplicated whether it comes over RPC or over HTTP. Commands that came over HTTP already use that form.
    /// </summary>
    private ReadOnlyMemory<byte> AddAliases(ReadOnlyMemory<byte> request)
    {
        const MachineRequestKind Kind = MachineRequestKind.ExecuteTagged;
        var items = request.Span[MachineRequest.Bytes..];
        if (!CommandTag.IsWellFormed(Kind, items))
        {
            return request;
        }

        ArrayBufferWriter<byte>? output = null;
        for (var rest = items.Length; CommandTag.TryRead(Kind, ref items, out var tag, out var command); rest = items.Length)
        {
            var needsAlias = tag.Key != UInt128.Zero && !tag.MarksReplay;
            if (needsAlias && output is null)
            {
                output = new();
                output.Write(request.Span[..^rest]);
            }

            if (output is not null)
            {
                (needsAlias ? tag with { Alias = IdempotencyRules.OfAccount(rights.Account, tag.Key) } : tag).Write(output, command);
            }
        }

        Invariant.Check(items.IsEmpty);
        Invariant.Check(output is null || output.WrittenSpan.StartsWith(request.Span[..MachineRequest.Bytes]));
        return output?.WrittenMemory ?? request;
    }

    private bool IsKnown(string name) =>
        rights.Allows(ServiceNames.Machines, GrantText.Read, name) || rights.Allows(ServiceNames.Machines, GrantText.Write, name);

    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    private async ValueTask<Outcome> CallAsync(
        string name,
        ReadOnlyMemory<byte> bytes,
        bool isStale,
        PooledBuffer reply,
        CancellationToken stop
    )
    {
        PeerText.Require("a request", bytes.Length, ExceededLimit.Of(MachineLimits.RequestBytesMax));
        var header = MachineRequest.IsIn(bytes.Span) ? MachineRequest.Read(bytes.Span) : default;
        var request = header.Kind switch
        {
            _ when !MachineLimits.IsName(name) => throw new WetwareException(FailureReason.Invalid, MachineLimits.NameRule),
            MachineRequestKind.Execute or MachineRequestKind.ExecuteTagged when header.Session != 0 => new GroupRequest(
                default,
                RequestKind.Command,
                bytes
            ),
            MachineRequestKind.OpenSession => new(
                default,
                RequestKind.Command,
                MachineRequests.OpenSession(header.Secret(), rights.Number).Encode()
            ),
            MachineRequestKind.Query => new(default, isStale ? RequestKind.StaleQuery : RequestKind.Query, bytes),
            _ => throw new WetwareException(FailureReason.Invalid, "the request is not one that clients can send to a machine"),
        };
        var isQuery = header.Kind == MachineRequestKind.Query;
        Invariant.Check(isQuery == (request.Kind != RequestKind.Command));
        rights.Require(ServiceNames.Machines, isQuery ? GrantText.Read : GrantText.Write, name);
        using var permit = isQuery ? await rights.Life.Limiter.ForItemAsync(stop).ConfigureAwait(false) : default(AccountLimiter.Permit?);
        try
        {
            if (header.Kind == MachineRequestKind.ExecuteTagged && !SharesIdempotencyKeys(rights))
            {
                request = request with { Bytes = AddAliases(bytes) };
            }

            if (await locator.FindAsync(name).ConfigureAwait(false) is not { } group)
            {
                return Outcome.Dropped("its group is being founded; see 'ww machine ls'");
            }

            var effect = header.IsConsuming() ? SpaceEffect.Consumes : SpaceEffect.Fills;
            commandBudget.Require(group, header.HasCommands ? commandBudget.AlarmsFor(effect) : MemoryAlarms.None);
            var room = isQuery ? default : await _limiter.EnterAsync(bytes.Length, stop).ConfigureAwait(false);
            try
            {
                var sending = groups.RequestAsync(request with { Group = group }, new Recipient(reply, Resumption.Alone), stop);
                room.Sent();
                return await sending.ConfigureAwait(false);
            }
            finally
            {
                room.End();
            }
        }
        catch (WetwareException failure) when (failure.Reason == FailureReason.Unavailable)
        {
            // The command was never sent, so a retry is safe. A command that reaches its group gets an outcome instead of an exception.
            return Outcome.Dropped(failure.Message);
        }
    }
}
