using Wetware.Host.Consensus.Storage;
using Wetware.Host.Consensus.Transport;

namespace Wetware.Host.Consensus;

/// <summary>
/// The log writer and the message queues of a <see cref="RaftLoop"/>. Both post their results to the Raft loop, so all three are created
/// together.
/// </summary>
internal interface IRaftOutputs
{
    ILogWriter LogWriter { get; }

    PeerQueues PeerQueues { get; }
}
