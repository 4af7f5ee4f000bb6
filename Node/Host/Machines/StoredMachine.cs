using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using Wetware.Core;
using Wetware.Host.Consensus.Storage;
using Wetware.Protocol.Machines;

namespace Wetware.Host.Machines;

/// <summary>
/// The part of a group's snapshot that belongs to a machine of the application. It precedes the state of the queue machine: "WWM1", the
/// clock, the name after its length, and two sections. The first is what the machine has saved, and is empty before its first snapshot. The
/// second has the entries after that. Only a replica that has stopped or lacks the code writes some: so it still has backups.
/// </summary>
/// <param name="Name">The name of the machine.</param>
/// <param name="Clock">The latest time of its entries.</param>
/// <param name="Bytes">The snapshot. Its reader must dispose of it.</param>
/// <param name="SavedAt">The start of the first section.</param>
/// <param name="EntriesAt">The start of the second one.</param>
internal sealed record StoredMachine(string Name, ulong Clock, SharedStoredBytes Bytes, long SavedAt, long EntriesAt)
{
    private const int HeadBytes = 13;
    private const int EntryHeadBytes = 20;

    /// <summary>The size of the first section without its end; 0 if the machine has not saved its state yet.</summary>
    public long SavedBytes => EntriesAt - SavedAt - sizeof(int);

    private static ReadOnlySpan<byte> Magic => "WWM1"u8;

    /// <summary>Splits a snapshot. Returns null if it has no machine.</summary>
    /// <param name="snapshot">Disposed of when both parts are.</param>
    /// <param name="rest">The state of the queue machine.</param>
    /// <exception cref="InvalidDataException">The part is damaged.</exception>
    public static StoredMachine? Cut(IStoredBytes snapshot, out IStoredBytes rest)
    {
        Span<byte> head = stackalloc byte[(int)Math.Min(snapshot.Length, HeadBytes + MachineLimits.NameBytesMax)];
        rest = snapshot;
        // Damage is for the queue machine to judge, which may do without the payloads that follow its own first bytes.
        if (head.Length < HeadBytes || !snapshot.TryReadUnverified(0, head[..Magic.Length]) || !head.StartsWith(Magic))
        {
            return null;
        }

        try
        {
            snapshot.Read(0, head);
            var savedAt = HeadBytes + head[HeadBytes - 1];
            var entriesAt = ChunkReader.Skip(snapshot, savedAt);
            var end = ChunkReader.Skip(snapshot, entriesAt);
            var shared = new SharedStoredBytes(snapshot);
            rest = new StoredTail(shared.Share(), end);
            var clock = BinaryPrimitives.ReadUInt64LittleEndian(head[Magic.Length..]);
            return new(Encoding.UTF8.GetString(head[HeadBytes..savedAt]), clock, shared, savedAt, entriesAt);
        }
        catch (IOException failure)
        {
            throw new InvalidDataException(failure.Message, failure);
        }
    }

    public static void WriteHead(IBufferWriter<byte> output, string name, ulong clock)
    {
        Span<byte> head = stackalloc byte[HeadBytes];
        Magic.CopyTo(head);
        BinaryPrimitives.WriteUInt64LittleEndian(head[Magic.Length..], clock);
        head[^1] = (byte)name.Length;
        output.Write(head);
        output.Write(Encoding.ASCII.GetBytes(name));
    }

    /// <summary>Writes both sections without the machine's code, and returns their size.</summary>
    /// <param name="output">Receives them.</param>
    /// <param name="stored">The last snapshot; null if there is none.</param>
    /// <param name="later">The entries after it.</param>
    public static long WriteUnapplied(IBufferWriter<byte> output, StoredMachine? stored, IEnumerable<(LogIndex, ulong, byte[])> later)
    {
        using var section = new ChunkWriter(output);
        using var saved = stored?.OpenSaved();
        saved?.CopyTo(section);
        section.End();
        return section.Length + WriteEntries(output, (stored?.ReadEntries() ?? []).Concat(later));
    }

    /// <summary>Writes the second section, and returns its size.</summary>
    public static long WriteEntries(IBufferWriter<byte> output, IEnumerable<(LogIndex Index, ulong Time, byte[] Entry)> entries)
    {
        using var section = new ChunkWriter(output);
        using var writer = new BinaryWriter(section);
        foreach (var (index, time, entry) in entries)
        {
            writer.Write(index.Value);
            writer.Write(time);
            writer.Write(entry.Length);
            writer.Write(entry);
        }

        section.End();
        return section.Length;
    }

    public Stream OpenSaved() => new ChunkReader(Bytes, SavedAt);

    /// <exception cref="IOException">They are truncated or damaged.</exception>
    public IEnumerable<(LogIndex Index, ulong Time, byte[] Entry)> ReadEntries()
    {
        using var section = new ChunkReader(Bytes, EntriesAt);
        for (var head = new byte[EntryHeadBytes]; section.Read(head) == head.Length; )
        {
            var entry = new byte[Math.Min(BinaryPrimitives.ReadUInt32LittleEndian(head.AsSpan(16)), Consensus.Limits.CommandBytesMax)];
            section.ReadExactly(entry);
            yield return (
                new(BinaryPrimitives.ReadUInt64LittleEndian(head)),
                BinaryPrimitives.ReadUInt64LittleEndian(head.AsSpan(8)),
                entry
            );
        }
    }
}
