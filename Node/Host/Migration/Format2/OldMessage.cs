using Wetware.Protocol.Queues;

namespace Wetware.Host.Migration.Format2;

/// <summary>A message of format 2.</summary>
internal sealed class OldMessage(OldQueue queue, ulong offset, byte[] payload)
{
    public OldQueue Queue => queue;

    public ulong Offset => offset;

    public byte[] Payload => payload;

    /// <summary>
    /// The message's state. The first five values of the enum have the same numbers in every format, so format 2 can use it.
    /// </summary>
    public MessageState State { get; set; }

    /// <summary>The message's position in the delivery order of the ready messages; 0 if it is not ready.</summary>
    public ulong Order { get; set; }

    /// <summary>When the message's lease or delay ends, in Unix milliseconds; 0 if it has neither.</summary>
    public ulong At { get; set; }

    public uint Lease { get; set; }

    public uint Attempts { get; set; }
}
