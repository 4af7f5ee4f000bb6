using Wetware.Core;
using Wetware.Host.Consensus.StateMachines;

namespace Wetware.Testing.Simulations;

/// <summary>
/// The requests of clients to one group, the answers, and the check for linearizability. An operation keeps its number when it is repeated.
/// Numbers start at 1; 0 stands for a command without a client.
/// </summary>
internal interface IWorkload
{
    /// <summary>
    /// Whether commands use a client session, by which the state machine deduplicates retries, so that a repeated command takes effect
    /// once.
    /// </summary>
    bool HasSessions { get; }

    /// <summary>The number of answered operations.</summary>
    long Answered { get; }

    /// <summary>Whether all clients are done.</summary>
    bool IsDone { get; }

    IReplicatedState NewMachine();

    /// <summary>Returns a client's next request; false if there is none now.</summary>
    bool TryBegin(int client, out ClientRequest request);

    /// <summary>Called once for each log entry that holds the command, when the earliest replica applies that entry.</summary>
    void Applied(ulong number, LogIndex index, ReadOnlySpan<byte> reply);

    /// <summary>
    /// Called when a replica of queues has applied the simulator's own command that raises the cluster level. The founding level has index
    /// 1. Each replica reports the command, also when it replays its log.
    /// </summary>
    void Raised(int level, LogIndex index, ulong time) { }

    /// <summary>
    /// The client received the answer. For a query, <paramref name="index"/> is the last log index that the answering replica had applied.
    /// </summary>
    void Answer(ulong number, LogIndex index, ReadOnlySpan<byte> reply);

    /// <summary>The client gives up. The request may have taken effect, or may still do so.</summary>
    void Abandon(ulong number);

    /// <summary>
    /// Tells the workload to start no more operations. A workload with a fixed list of operations ignores this, and runs to its end.
    /// </summary>
    void End();

    /// <summary>
    /// Checks the answers when no operation is in progress. Returns null if they are linearizable, and otherwise the reason.
    /// </summary>
    string? Check();
}
