using Wetware.Capnp;
using Wire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Queue.Machine;

/// <summary>The operations of a transaction. Each access reads the operation from the message.</summary>
internal readonly struct OperationsReader(StructListReader<Wire.Operation.Reader> raw)
{
    public int Count => raw.Count;

    public OperationReader this[int index] => new(raw[index]);
}
