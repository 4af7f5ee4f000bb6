using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using Wetware.Core;
using Wetware.Host.Consensus.Storage;
using Wetware.Protocol.Machines;
using Wetware.Queue.Applications;

namespace Wetware.Host.Services.Machines.Runner;

/// <summary>
/// The part of a group's snapshot that belongs to a state machine of the application. It precedes the group's queue state. Its layout is:
/// "WWM1", the clock, the length-prefixed name, and two sections. With "WWM2", the former name follows the name in the same way. The first
/// section is what the machine has saved, and is empty before its first snapshot. The second has the entries after that; see
/// <see cref="MachineHistory"/>. The idempotency records of the saved state lie between the two.
/// </summary>
/// <param name="Names">The names of the machine.</param>
/// <param name="Clock">The latest timestamp of its entries, in Unix milliseconds.</param>
/// <param name="Bytes">The whole snapshot of the group. Whoever receives this record must dispose of it.</param>
/// <param name="SavedAt">The start of the first section.</param>
/// <param name="SavedEnd">Its end.</param>
/// <param name="Records">The idempotency records, at whose end the second section starts.</param>
/// <param name="PartBytes">The size of the whole part, without the chunks of the records.</param>
internal sealed record StoredMachine(
    MachineNames Names,
    ulong Clock,
    SharedStoredBytes Bytes,
    long SavedAt,
    long SavedEnd,
    StoredRecords Records,
    long PartBytes
)
{
    private const int HeadBytes = 13;
    private const int EntryHeadBytes = 20;

    /// <summary>
    /// The size of the section with the machine's saved state, without its end marker; 0 if the machine has not saved its state yet.
    /// </summary>
    public long SavedBytes => SavedEnd - SavedAt - sizeof(int);

    private static ReadOnlySpan<byte> Magic => "WWM1"u8;

    private static ReadOnlySpan<byte> RenamedMagic => "WWM2"u8;

    /// <summary>Splits a group's snapshot into the machine's part and the rest. Returns null if it has no machine.</summary>
    /// <param name="snapshot">Disposed of when both parts are.</param>
    /// <param name="rest">The queue state.</param>
    /// <exception cref="InvalidDataException">The part is damaged.</exception>
    public static StoredMachine? Cut(IStoredBytes snapshot, out IStoredBytes rest)
    {
        Span<byte> head = stackalloc byte[(int)Math.Min(snapshot.Length, HeadBytes + (2 * MachineLimits.NameBytesMax) + 1)];
        rest = snapshot;
        // Read the magic number without verifying the checksum of its chunk. If the snapshot has no machine, that chunk may be damaged only
        // in message payloads, and the queue state can still be loaded without those.
        if (
            head.Length < HeadBytes
            || !snapshot.TryReadUnverified(0, head[..Magic.Length])
            || !(head.StartsWith(Magic) || head.StartsWith(RenamedMagic))
        )
        {
            return null;
        }

        try
        {
            snapshot.Read(0, head);
            var savedAt = HeadBytes - 1;
            var names = new MachineNames(ReadName(head, ref savedAt), head.StartsWith(Magic) ? null : ReadName(head, ref savedAt));
            var savedEnd = ChunkReader.Skip(snapshot, savedAt);
            var records = StoredRecords.Read(snapshot, savedEnd);
            var end = ChunkReader.Skip(snapshot, records.End);
            Invariant.Check(savedAt < savedEnd && records.End < end && end <= snapshot.Length);
            var shared = new SharedStoredBytes(snapshot);
            rest = new StoredTail(shared.Share(), end);
            var clock = BinaryPrimitives.ReadUInt64LittleEndian(head[Magic.Length..]);
            return new(names, clock, shared, savedAt, savedEnd, records, end - records.Bytes);
        }
        catch (IOException failure)
        {
            throw new InvalidDataException(failure.Message, failure);
        }
    }

    public static void WriteHead(IBufferWriter<byte> output, MachineNames names, ulong clock)
    {
        output.Write(names.Former is null ? Magic : RenamedMagic);
        BinaryPrimitives.WriteUInt64LittleEndian(output.GetSpan(sizeof(ulong)), clock);
        output.Advance(sizeof(ulong));
        foreach (var name in new[] { names.Current, names.Former }.OfType<string>())
        {
            output.Write<byte>([(byte)name.Length, .. Encoding.ASCII.GetBytes(name)]);
        }
    }

    /// <summary>Writes both sections and the records without running the machine's code, and returns the size of the sections.</summary>
    /// <param name="output">Receives them.</param>
    /// <param name="stored">The last snapshot; null if there is none.</param>
    /// <param name="later">The entries after it.</param>
    public static long WriteUnapplied(IBufferWriter<byte> output, StoredMachine? stored, IEnumerable<(LogIndex, ulong, byte[])> later)
    {
        using var section = new ChunkWriter(output);
        using var saved = stored?.OpenSaved();
        saved?.CopyTo(section);
        section.End();
        var chunks = stored?.OpenRecords() ?? [];
        try
        {
            StoredRecords.Write(output, chunks);
        }
        finally
        {
            Array.ForEach(chunks, static chunk => chunk.Dispose());
        }

        return section.Length + WriteEntries(output, (stored?.ReadEntries() ?? []).Concat(later));
    }

    /// <summary>Writes the section with the entries that follow the saved state, and returns its size.</summary>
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

    /// <summary>Loads the saved state, if there is one, into a new instance of the machine.</summary>
    /// <exception cref="MachineStoppedException">Its build cannot load it.</exception>
    public void LoadInto(MachineCore core)
    {
        if (SavedBytes > 0)
        {
            using var saved = OpenSaved();
            core.Restore(saved);
            core.Records.Load(OpenRecords());
        }
    }

    /// <summary>Opens what the machine has saved.</summary>
    public ChunkReader OpenSaved() => new(Bytes, SavedAt);

    /// <summary>Opens the chunks of the idempotency records. The caller disposes of each.</summary>
    public IStoredBytes[] OpenRecords() => Records.Open(Bytes);

    /// <exception cref="IOException">The entries are truncated or damaged.</exception>
    public IEnumerable<(LogIndex Index, ulong Time, byte[] Entry)> ReadEntries()
    {
        using var section = new ChunkReader(Bytes, Records.End);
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

    private static string ReadName(ReadOnlySpan<byte> head, ref int at)
    {
        if (at >= head.Length || head[at] >= head.Length - at)
        {
            throw new InvalidDataException("the snapshot of a machine is truncated");
        }

        var name = head.Slice(at + 1, head[at]);
        at += 1 + name.Length;
        return Encoding.UTF8.GetString(name);
    }
}
