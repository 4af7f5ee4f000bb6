using System.Diagnostics;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Host.Consensus;
using Wetware.Host.Loops;
using Wetware.Host.Net;
using Wetware.Protocol;
using Wetware.Rpc;

namespace Wetware.Host.Services.Queues.Replication;

/// <summary>
/// Sends commands from this node to the leader, in the order of their arrival. Commands that arrive while several requests are in progress
/// share the next one. A request waits only while the leader stays the same: a frozen or disconnected one answers late or never. Safe for
/// concurrent use.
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
) : Batcher<Forwarder.Forward>
{
    // One thread at a time starts requests, so that they are sent in order.
    private bool _isStarting;

    /// <summary>Sends a command.</summary>
    /// <param name="command">The command. Must not change until the outcome is known.</param>
    public Task<Outcome> SendAsync(ReadOnlyMemory<byte> command)
    {
        var forward = new Forward(command, Activity.Current);
        Add(forward);
        return forward.Task;
    }

    protected override bool TryAdmit(int inFlight, bool hasCompleted) =>
        inFlight < Consensus.Limits.ForwardsMax && !Interlocked.Exchange(ref _isStarting, true);

    // A request carries one trace, so a traced command has its own.
    protected override bool Fits(List<Forward> batch, Forward next, long bytes) =>
        batch[0].Trace is null
        && next.Trace is null
        && batch.Count < Consensus.Limits.ForwardedCommandsMax
        && bytes <= Consensus.Limits.RequestBytesMax;

    protected override int SizeOf(Forward request) => request.Command.Length;

    protected override async ValueTask StartAsync(List<Forward> batch)
    {
        // Read before the leader, so that a change in between is not missed.
        var patience = CancellationTokenSource.CreateLinkedTokenSource(group.Leadership);
        patience.CancelAfter(timeout);
        var leader = group.Status.Leader;
        var (remote, trouble) = await ReachAsync(leader, patience.Token).ConfigureAwait(false);
        if (remote is null)
        {
            End(batch, Outcome.Dropped(trouble), patience);
        }
        else
        {
            _ = RequestAsync(remote, leader, batch, patience);
        }

        Volatile.Write(ref _isStarting, false);
    }

    private async ValueTask<(RemoteNode? Remote, string Trouble)> ReachAsync(NodeId leader, CancellationToken patience)
    {
        if (leader == NodeId.None || leader == group.Status.Node || find(leader) is not { } target)
        {
            return (null, "no other leader is known");
        }

        try
        {
            return (await pool.GetAsync(target.Peer, target.Addresses).WaitAsync(patience).ConfigureAwait(false), "");
        }
        catch (Exception failure)
        {
            // Whatever happens, the callers get an outcome, and the next request can start.
            return (null, $"leader {leader} cannot be reached: {failure.Message}");
        }
    }

    private async Task RequestAsync(RemoteNode remote, NodeId leader, List<Forward> commands, CancellationTokenSource patience)
    {
        Activity.Current = commands[0].Trace;
        try
        {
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
                commands[i].Outcome = i < outcomes.Count ? OutcomeCodec.Read(outcomes[i]) : Outcome.Unknown("the leader did not say");
            }

            End(commands, null, patience);
        }
        catch (Exception failure)
        {
            // The call may have arrived before the connection was lost, or before it was cancelled.
            var isRefused = failure is RpcException refused && refused.Type != RpcErrorType.Disconnected;
            var outcome =
                !patience.IsCancellationRequested && isRefused ? Outcome.Dropped(failure.Message)
                : !patience.IsCancellationRequested ? Outcome.Unknown(failure.Message)
                : group.Status.Leader == leader ? Outcome.Unknown($"leader {leader} did not answer within {timeout.TotalSeconds:0.#} s")
                : Outcome.Unknown($"leader {leader} lost the leadership while it had the command");
            End(commands, outcome, patience);
        }
    }

    /// <summary>Ends a request, and starts the next one.</summary>
    /// <param name="commands">Its commands.</param>
    /// <param name="outcome">The outcome of all; null if each has its own.</param>
    /// <param name="patience">The limit for the request.</param>
    private void End(List<Forward> commands, Outcome? outcome, CancellationTokenSource patience)
    {
        patience.Dispose();
        Complete();
        commands.ForEach(command => command.Outcome = outcome ?? command.Outcome);
        ThreadPool.UnsafeQueueUserWorkItem(Resume, commands, preferLocal: false);
    }

    /// <summary>Continues the callers one after another, so that the answers to one client are sent together.</summary>
    private static void Resume(List<Forward> commands)
    {
        Turns.Leave();
        using (AnswerBatch.Begin())
        {
            commands.ForEach(static command => command.SetResult(command.Outcome));
        }

        Turns.Return();
    }

    /// <summary>A command that waits for its outcome.</summary>
    internal sealed class Forward(ReadOnlyMemory<byte> command, Activity? trace) : TaskCompletionSource<Outcome>
    {
        public ReadOnlyMemory<byte> Command => command;

        public Activity? Trace => trace;

        public Outcome Outcome { get; set; }
    }
}
