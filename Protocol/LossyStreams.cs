using Wetware.Protocol.Wire;
using Wetware.Rpc;

// Raft and gossip tolerate lost messages. After a failed call of Consensus.step or Gossip.deliver, nodes of all releases go on sending
// through the same reference, and their other calls to that object have nothing to do with the failure.
[assembly: LossyStream(Consensus.TypeId, methodId: 0)]
[assembly: LossyStream(Gossip.TypeId, methodId: 0)]
