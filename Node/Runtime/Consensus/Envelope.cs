using System.Buffers;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Raft;

namespace Wetware.Host.Consensus;

/// <summary>
/// A message on its way to or from a Raft loop, with copies of its entries. Payloads in pooled (reused) memory stay valid, because the
/// envelope holds a reference to their pooled arrays (chunks), owns their receive buffer, or has copied them. Pooled: the receiver returns
/// the envelope after handling the message.
/// </summary>
internal sealed class Envelope
{
    /// <summary>
    /// If the payloads total fewer bytes than this, they are copied, so that a small queued message does not keep a whole chunk alive.
    /// </summary>
    public const int SharedBytesMin = 4 << 10;

    private readonly List<EntryChunk> _held = [];
    private Entry[] _entries = [];
    private byte[] _payloads = [];
    private Message _message;
    private bool _isRented;

    public ref readonly Message Message => ref _message;

    /// <summary>The entries of the message. Their payloads are valid until <see cref="Return"/>.</summary>
    public Span<Entry> Entries => _entries.AsSpan(0, _message.Entries.Length);

    /// <summary>Copies a message, so that the caller can reuse the memory of the message's entries afterwards.</summary>
    /// <param name="message">The message.</param>
    /// <param name="memory">The memory of the sending group, whose chunks the envelope can share; null to copy all payloads.</param>
    public static Envelope Of(in Message message, EntryMemory? memory = null)
    {
        var envelope = Rent(message, message.Entries.Length);
        message.Entries.Span.CopyTo(envelope.Entries);
        if (memory is null || envelope.CountReusedBytes() < SharedBytesMin || !envelope.TryHoldPayloads(memory))
        {
            envelope.CopyPayloads();
        }

        return envelope;
    }

    /// <summary>An envelope with room for entries. The caller fills them in, and copies or adopts their payloads.</summary>
    public static Envelope Rent(in Message message, int entries)
    {
        var envelope = Pool<Envelope>.Rent();
        envelope._isRented = true;
        envelope._entries = ArrayPool<Entry>.Shared.Rent(entries);
        envelope._message = message with { Entries = envelope._entries.AsMemory(0, entries) };
        return envelope;
    }

    /// <summary>Replaces the payloads for which <see cref="EntryMemory.IsReused"/> holds by copies.</summary>
    public void CopyPayloads()
    {
        var rest = (_payloads = ByteArrays.Rent(CountReusedBytes())).AsMemory();
        foreach (ref var entry in Entries)
        {
            if (EntryMemory.IsReused(entry))
            {
                entry.Data.CopyTo(rest);
                entry = entry with { Data = rest[..entry.Data.Length] };
                rest = rest[entry.Data.Length..];
            }
        }
    }

    /// <summary>Takes over the array from <see cref="ByteArrays"/> that contains the payloads of the entries.</summary>
    public void AdoptPayloads(byte[] array) => _payloads = array;

    /// <summary>The total bytes of the payloads for which <c>EntryMemory.IsReused</c> is true.</summary>
    public int CountReusedBytes()
    {
        var bytes = 0;
        foreach (ref readonly var entry in Entries)
        {
            bytes += EntryMemory.IsReused(entry) ? entry.Data.Length : 0;
        }

        return bytes;
    }

    /// <summary>Moves the payloads into a group's memory, where they outlive <see cref="Return"/>.</summary>
    public void MovePayloadsTo(EntryMemory memory) => memory.Keep(Entries, ref _payloads);

    /// <summary>Returns the envelope after the message was handled.</summary>
    public void Return()
    {
        Invariant.Check(Interlocked.Exchange(ref _isRented, false));
        Entries.Clear();
        ReleaseChunks();
        ArrayPool<Entry>.Shared.Return(_entries);
        ByteArrays.Return(_payloads);
        _entries = [];
        _payloads = [];
        _message = default;
        Pool<Envelope>.Return(this);
    }

    /// <summary>Holds the chunks of all reused payloads, or none if one of these is outside the group's memory.</summary>
    private bool TryHoldPayloads(EntryMemory memory)
    {
        // Consecutive entries are mostly in one chunk, which is looked up only once.
        ReadOnlySpan<byte> last = [];
        foreach (ref readonly var entry in Entries)
        {
            if (!EntryMemory.IsReused(entry) || last.Overlaps(entry.Data.Span))
            {
                continue;
            }

            if (memory.Find(entry.Data) is not { } chunk)
            {
                ReleaseChunks();
                return false;
            }

            chunk.Hold();
            _held.Add(chunk);
            last = chunk.Bytes;
        }

        return true;
    }

    private void ReleaseChunks()
    {
        foreach (var chunk in _held)
        {
            chunk.Release();
        }

        _held.Clear();
    }
}
