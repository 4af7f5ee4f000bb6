using Wetware.Host.Consensus.Storage;
using Wetware.Host.Consensus.Transport;

namespace Wetware.Host.Consensus;

/// <summary>Where the work of a <see cref="RaftLoop"/> goes. Both report back to the loop, so its owner creates all three together.</summary>
internal interface IRaftOutputs
{
    ILogWriter LogWriter { get; }

    PeerQueues PeerQueues { get; }
}
