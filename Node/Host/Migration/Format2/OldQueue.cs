using Wetware.Protocol.Queues;

namespace Wetware.Host.Migration.Format2;

/// <summary>A queue of format 2, which called it a topic.</summary>
internal sealed class OldQueue(uint number, string name, QueueOptions options)
{
    public uint Number => number;

    public string Name => name;

    public QueueOptions Options => options;

    /// <summary>The first 128 bits of the SHA-256 of each dedupe key.</summary>
    public HashSet<UInt128> Keys { get; } = [];

    public SortedDictionary<ulong, OldMessage> Messages { get; } = [];

    public Queue<OldMessage> Ready { get; } = new();

    public ulong NextOffset { get; set; }

    public ulong NextOrder { get; set; } = 1;

    public ulong Acked { get; set; }

    public ulong Dropped { get; set; }

    public ulong Duplicates { get; set; }

    public ulong Refused { get; set; }

    public ulong Expired { get; set; }

    public ulong Nacked { get; set; }

    public bool AcceptsMore => Options.AcceptedMax == 0 || NextOffset < Options.AcceptedMax;
}
