using System.Diagnostics;
using System.Runtime.CompilerServices;
using Wetware.Client;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Core.Threading;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Proposals;
using Wetware.Host.Platform.Net;
using Wetware.Protocol;
using Wetware.Rpc;

namespace Wetware.Host.Replication;

/// <summary>
/// Sends commands from this node to the leader, in the order of their arrival. Commands that arrive while the maximum number of requests is
/// in flight share the next request. A request is cancelled when the leader changes, because a frozen or disconnected leader answers late
/// or never. Safe for concurrent use.
/// </summary>
/// <param name="group">The group.</param>
/// <param name="pool">The connections to other nodes.</param>
/// <param name="find">Returns the peer id and the addresses of a member; null if it is unknown.</param>
/// <param name="timeout">How long a request may take.</param>
internal sealed class Forwarder(
    RaftGroup group,
    PeerPool pool,
    Func<NodeId, (PeerId Peer, IReadOnlyList<Multiaddr> Addresses)?> find,
    TimeSpan timeout
) : Batcher<Forwarder.Forward>(isOrdered: true)
{
    // The leader that was reached last, with its peer id. Only StartAsync uses it, one call at a time.
    private (NodeId Node, PeerId Peer) _reached;

    /// <summary>Sends a command.</summary>
    /// <param name="command">The command. Must not change until the outcome is known.</param>
    /// <param name="recipient">Gets the reply.</param>
    public ValueTask<Outcome> SendAsync(ReadOnlyMemory<byte> command, Recipient recipient)
    {
        var forward = Pool<Forward>.Rent();
        forward.Command = command;
        forward.Recipient = recipient;
        forward.Trace = Activity.Current;
        var outcome = forward.Task;
        Add(forward);
        return outcome;
    }

    protected override bool AllowsBatch(int inFlight, bool hasCompleted) => inFlight < Consensus.Limits.ForwardsMax;

    protected override bool Fits(List<Forward> batch, Forward next, long bytes) =>
        batch.Count < Consensus.Limits.ForwardedCommandsMax && bytes <= Consensus.Limits.RequestBytesMax;

    protected override int SizeOf(Forward request) => request.Command.Length;

    protected override async ValueTask StartAsync(List<Forward> batch)
    {
        // The leadership token is read before the leader, so that a change in between cancels the request.
        var patience = new Deadline(timeout, pool.Time, group.Leadership);
        var leader = group.Topology.Leader;
        var (remote, trouble) = await ReachAsync(leader, patience.Token).ConfigureAwait(false);
        if (remote is null)
        {
            Decide(batch, Outcome.Dropped(trouble));
            End(batch, patience);
        }
        else
        {
            RequestAsync(remote, leader, batch, patience).Forget();
        }
    }

    private static void Decide(List<Forward> commands, in Outcome outcome)
    {
        foreach (var command in commands)
        {
            command.SetResult(outcome);
        }
    }

    private async ValueTask<(RemoteNode? Remote, string Trouble)> ReachAsync(NodeId leader, CancellationToken patience)
    {
        if (leader != NodeId.None && leader == _reached.Node && pool.Find(_reached.Peer) is { } open)
        {
            return (open, "");
        }

        if (leader == NodeId.None || leader == group.Topology.Node || find(leader) is not { } target)
        {
            return (null, "no other leader is known");
        }

        try
        {
            _reached = (leader, target.Peer);
            return (await pool.GetAsync(target.Peer, target.Addresses).WaitAsync(patience).ConfigureAwait(false), "");
        }
        catch (Exception failure)
        {
            // Return every failure as a value, so that the callers always get an outcome and the next request can start.
            return (null, $"leader {leader} cannot be reached: {failure.Message}");
        }
    }

    [AsyncMethodBuilder(typeof(PooledTaskBuilder))]
    private async ValueTask RequestAsync(RemoteNode remote, NodeId leader, List<Forward> commands, Deadline patience)
    {
        try
        {
            using var span = BatchTrace.Enter(commands, static command => command.Trace);
            var request = remote.Consensus.ProposeRequest();
            request.Params.Group = group.Id.Value;
            var wire = request.Params.InitCommands(commands.Count);
            for (var i = 0; i < commands.Count; i++)
            {
                wire.SetData(i, commands[i].Command.Span);
            }

            using var answer = request.Send(patience.Token);
            var outcomes = (await answer.ConfigureAwait(false)).Outcomes;
            for (var i = 0; i < commands.Count; i++)
            {
                var command = commands[i];
                var reply = commands[i].Recipient.Reply;
                command.SetResult(i < outcomes.Count ? OutcomeCodec.Read(outcomes[i], reply) : Outcome.Unknown("the leader did not say"));
            }
        }
        catch (Exception failure)
        {
            // The call may have arrived before the connection was lost, or before it was cancelled.
            var isRefused = failure is RpcException refused && refused.Type != RpcErrorType.Disconnected;
            var outcome =
                !patience.IsOver && isRefused ? Outcome.Dropped(failure.Message)
                : !patience.IsOver ? Outcome.Unknown(failure.Message)
                : group.Topology.Leader == leader ? Outcome.Unknown($"leader {leader} did not answer within {timeout.TotalSeconds:0.#} s")
                : Outcome.Unknown($"leader {leader} lost the leadership while it had the command");
            Decide(commands, outcome);
        }

        End(commands, patience);
    }

    /// <summary>Ends a request whose commands have their outcomes, and starts the next one.</summary>
    private void End(List<Forward> commands, Deadline patience)
    {
        patience.Dispose();
        Complete();
        // Batch the answers, so that those to one client are sent together.
        using (AnswerBatch.Begin())
        {
            foreach (var command in commands)
            {
                if (command.Recipient.Resumption == Resumption.Inline)
                {
                    command.Resume();
                }
                else
                {
                    command.ResumeOnPool();
                }
            }
        }

        Recycle(commands);
    }

    /// <summary>A command that waits for its outcome.</summary>
    internal sealed class Forward : Completion<Outcome>
    {
        public ReadOnlyMemory<byte> Command { get; set; }

        public Recipient Recipient { get; set; }

        public Activity? Trace { get; set; }

        protected override void Consumed()
        {
            Command = default;
            Recipient = default;
            Trace = null;
            Pool<Forward>.Return(this);
        }
    }
}
