using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Proposals;
using Wetware.Protocol;
using Wetware.Rpc;
using Wire = Wetware.Protocol.Wire;

namespace Wetware.Host.Control.Members;

/// <summary>
/// The commands that a follower has forwarded to the leader in one request. They are proposed together, and their outcomes are returned
/// together. Instances are pooled.
/// </summary>
internal sealed class ForwardedCommands
{
    private readonly List<ReadOnlyMemory<byte>> _commands = [];
    private readonly List<RaftEvent> _prepared = [];
    private readonly List<(ValueTask<Outcome> Outcome, PooledBuffer Reply)> _pending = [];

    /// <summary>
    /// Answers the call. It needs no thread-pool thread, so an application that starves the leader's thread pool cannot delay it.
    /// </summary>
    [AsyncMethodBuilder(typeof(PooledTaskBuilder))]
    public static async ValueTask ServeAsync(
        RaftLoop loop,
        TimeSpan timeout,
        CallContext<Wire.Consensus.ProposeParams.Reader, Wire.Consensus.ProposeResults.Builder> call
    )
    {
        var commands = Pool<ForwardedCommands>.Rent();
        commands.Propose(loop, timeout, call.Params, call.Borrowed.IsRemote ? Resumption.Inline : Resumption.Alone);
        // The Raft loop reads the commands from the call's parameters, so the call must not end before the last outcome, even by an
        // exception.
        for (var i = 0; i < commands._pending.Count; i++)
        {
            var (outcome, reply) = commands._pending[i];
            commands._pending[i] = (new(await outcome.ConfigureAwait(false)), reply);
        }

        var results = call.Results.InitOutcomes(commands._pending.Count);
        for (var i = 0; i < results.Count; i++)
        {
            var (outcome, reply) = commands._pending[i];
            OutcomeCodec.Write(results[i], await outcome.ConfigureAwait(false));
            reply.Return();
        }

        commands._pending.Clear();
        Pool<ForwardedCommands>.Return(commands);
    }

    private void Propose(RaftLoop loop, TimeSpan timeout, Wire.Consensus.ProposeParams.Reader request, Resumption resumption)
    {
        var group = new GroupId(request.Group);
        var wire = request.Commands;
        if (wire.Count > Consensus.Limits.ForwardedCommandsMax)
        {
            throw new WetwareException(FailureReason.TooLarge, $"a call has at most {Consensus.Limits.ForwardedCommandsMax} commands");
        }

        // A malformed list must fail before any of its commands counts as in progress.
        for (var i = 0; i < wire.Count; i++)
        {
            _commands.Add(wire[i].DangerousGetMemory());
        }

        foreach (var command in _commands)
        {
            var reply = PooledBuffer.Rent();
#pragma warning disable CA2012 // Each ValueTask is awaited once.
            _pending.Add((loop.Prepare(group, command, timeout, new Recipient(reply, resumption), out var prepared), reply));
#pragma warning restore CA2012
            if (prepared is { } proposal)
            {
                _prepared.Add(proposal);
            }
        }

        loop.Propose(CollectionsMarshal.AsSpan(_prepared));
        _commands.Clear();
        _prepared.Clear();
    }
}
