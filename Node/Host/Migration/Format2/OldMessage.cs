using Wetware.Protocol.Queues;

namespace Wetware.Host.Migration.Format2;

/// <summary>A message of format 2.</summary>
internal sealed class OldMessage(OldQueue queue, ulong offset, byte[] payload)
{
    public OldQueue Queue => queue;

    public ulong Offset => offset;

    public byte[] Payload => payload;

    /// <summary>The first five states have the same numbers in every format.</summary>
    public MessageState State { get; set; }

    /// <summary>The place among the ready messages; 0 if it is not ready.</summary>
    public ulong Order { get; set; }

    /// <summary>When its lease or delay ends; 0 for neither.</summary>
    public ulong At { get; set; }

    public uint Lease { get; set; }

    public uint Attempts { get; set; }
}
