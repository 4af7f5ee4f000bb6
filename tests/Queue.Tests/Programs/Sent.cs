using Wetware.Protocol.Queues;

namespace Wetware.Queue.Tests.Programs;

/// <summary>A command with all inputs of the <c>QueueMachine</c>.</summary>
internal sealed record Sent(QueueCommand Command, ulong Time, ulong Session, ulong Sequence)
{
    public byte[] Bytes => Replica.Encode(Command, Session, Sequence);
}
