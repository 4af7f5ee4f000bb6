using System.Collections.Concurrent;
using Wetware.Raft;

namespace Wetware.Host.Consensus.Transport;

/// <summary>A message on its way to a loop, with copies of its entries. Reused: the loop returns it after handling the message.</summary>
internal sealed class Envelope
{
    /// <summary>The number of unused envelopes that are kept. A loop that is further behind allocates new ones.</summary>
    private const int KeptMax = 256;

    // The garbage collector frees larger copies.
    private const int KeptEntriesMax = 16_384;

    private static readonly ConcurrentQueue<Envelope> s_idle = new();

    private Entry[] _entries = [];
    private Message _message;

    private Envelope() { }

    public ref readonly Message Message => ref _message;

    /// <summary>Copies a message. Its entries can change afterwards.</summary>
    public static Envelope Of(in Message message)
    {
        var envelope = s_idle.TryDequeue(out var idle) ? idle : new Envelope();
        var count = message.Entries.Length;
        if (envelope._entries.Length < count)
        {
            envelope._entries = new Entry[(int)System.Numerics.BitOperations.RoundUpToPowerOf2((uint)count)];
        }

        message.Entries.Span.CopyTo(envelope._entries);
        envelope._message = message;
        envelope._message.Entries = envelope._entries.AsMemory(0, count);
        return envelope;
    }

    /// <summary>Returns the envelope after the message was handled.</summary>
    public void Return()
    {
        _entries.AsSpan(0, _message.Entries.Length).Clear();
        _message = default;
        if (_entries.Length <= KeptEntriesMax && s_idle.Count < KeptMax)
        {
            s_idle.Enqueue(this);
        }
    }
}
