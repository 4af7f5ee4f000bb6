using Wetware.Core;
using Wetware.Raft;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Format;
using static Wetware.Fuzz.Log.TrialFailure;

namespace Wetware.Fuzz.Log;

/// <summary>Each stored structure reads as it was written, and not at all if it is cut, or damaged at any byte.</summary>
internal sealed class FormatTrial(ulong seed)
{
    private readonly uint _salt = (uint)seed;
    private Prng _random = new(seed);

    public void Run()
    {
        CheckSlot(default);
        CheckSlot(new(Number()));
        CheckRecord();
        CheckFrame();
        CheckChunk();
        CheckSegmentHeader();
        CheckIdentity();
        CheckSnapshotHeader();
        CheckParts();
        CheckReference();
    }

    private ulong Number() => 1 + (_random.Next() >> 2);

    private void Check<T>(T value, byte[] bytes, Func<byte[], T?> read, int covered = int.MaxValue)
        where T : struct
    {
        Unless(value.Equals(read(bytes)) && read(bytes[..^1]) is null);
        for (var at = 0; at < Math.Min(covered, bytes.Length); at++)
        {
            var bit = (byte)(1 << _random.Pick(7, _random.Between(0, 7)));
            bytes[at] ^= bit;
            Unless(read(bytes) is not { } found || found.Equals(value));
            UnlessLive(read(bytes) is null);
            bytes[at] ^= bit;
            Unless(read(bytes[..at]) is null);
        }
    }

    private void CheckCopies<T>(T value, byte[] bytes, Func<byte[], T?> read)
        where T : struct
    {
        foreach (var at in (int[])[0, _random.Between(8, 47), (bytes.Length / 2) + 20])
        {
            bytes[at] ^= 1;
            Unless(value.Equals(read(bytes)));
            bytes[at] ^= 1;
        }
    }

    private void CheckSlot(LogIndex lost)
    {
        var state = new HardState(new(Number()), new(Number()), new(Number())) { LostUpTo = lost, LostIn = new(lost.Value / 2) };
        var slot = new StateSlot
        {
            Group = new(Number()),
            Sequence = Number(),
            Batch = Number(),
            OldestSegment = Number(),
            HardState = state,
            Offset = new(Number()),
            OffsetTerm = new(Number()),
            IsHardStateUnknown = _random.Chance(0.5),
            IsTailUncertain = _random.Chance(0.5),
        };
        var sector = _random.Bytes(512);
        slot.Write(sector, StateSlot.Salt(seed));
        Check(
            slot,
            sector[..StateSlot.Bytes],
            bytes => StateSlot.TryRead(bytes, StateSlot.Salt(seed), out var read) ? read : null,
            lost == default ? 88 : StateSlot.Bytes
        );
        Unless(!StateSlot.TryRead(sector, StateSlot.Salt(seed + 1), out _) && SegmentHeader.Salt(1, seed) != SegmentHeader.Salt(2, seed));
        UnlessLive(!sector.AsSpan(StateSlot.Bytes).ContainsAnyExcept((byte)0) && (sector[12] < 4) == (lost == default));
    }

    private void CheckRecord()
    {
        var header = new RecordHeader
        {
            Length = _random.Between(0, 20),
            Type = (RecordType)_random.Between(1, 7),
            Extra = Number(),
        };
        var padded = _random.Bytes(RecordHeader.Padded(header.Length));
        header.Write(padded, _random.Bytes(header.Length), _salt);
        var record = padded[..(RecordHeader.Bytes + header.Length)];
        Check(header, record, bytes => RecordHeader.IsIntact(bytes, _salt) ? RecordHeader.Read(bytes) with { Checksum = 0 } : null);
        for (var bit = 0; bit < record.Length * 8; bit++)
        {
            record[bit / 8] ^= (byte)(1 << (bit % 8));
            Unless(BitCorrection.Correct(record, _salt) == bit / 8 && padded.AsSpan().StartsWith(record));
        }

        record[_random.Between(0, record.Length - 1)] ^= 3;
        Unless(BitCorrection.Correct(record, _salt) is null);
        Unless(padded.Length == (record.Length + 7) / 8 * 8);
        UnlessLive(!padded.AsSpan(record.Length).ContainsAnyExcept((byte)0) && RecordHeader.Occupied(header.Length) == padded.Length + 48);
        (header with { Type = _random.Pick(RecordType.None, RecordType.Lost + 1) }).Write(padded, new byte[header.Length], _salt);
        UnlessLive(!RecordHeader.IsIntact(padded, _salt));
    }

    private void CheckFrame()
    {
        var frame = new FrameHeader
        {
            Sequence = Number(),
            Segment = Number(),
            Start = (int)Number(),
            RecordBytes = (int)Number(),
            Count = _random.Between(1, 2),
        };
        var stored = _random.Bytes(frame.Length);
        frame.Write(stored, _salt);
        Check(frame, stored, bytes => FrameHeader.TryRead(bytes, _salt, out var read) ? read : null);
        UnlessLive(!stored.AsSpan(40, 24).ContainsAnyExcept((byte)0));
    }

    private void CheckChunk()
    {
        var chunk = _random.Bytes(SnapshotChunk.HeaderBytes + _random.Between(1, 40));
        SnapshotChunk.Seal(chunk, 3, chunk.Length - SnapshotChunk.HeaderBytes);
        Check(Crc32C.Of(chunk.AsSpan(SnapshotChunk.HeaderBytes)), chunk, static bytes =>
            SnapshotChunk.TryOpen(bytes, 3, out var data) ? Crc32C.Of(data) : null
        );
        Unless(!SnapshotChunk.TryOpen(chunk, 2, out _));
    }

    private void CheckSegmentHeader()
    {
        var (header, size) = (new byte[SegmentHeader.SizedBytes], 512 * _random.Between(8, 100));
        SegmentHeader.Write(header, 3, seed);
        Check(0, header, static bytes => SegmentHeader.ReadSize(bytes));
        SegmentHeader.WriteSize(header, size);
        Check(size, header, static bytes => SegmentHeader.ReadSize(bytes));
        Unless(Throws<LogFormatException>(() => SegmentHeader.Verify(header, 4, seed, "")));
        Unless(Throws<LogFormatException>(() => SegmentHeader.Verify(header, 3, seed + 1, "")));
        UnlessLive(!SegmentHeader.IsSealed([.. new byte[header.Length], .. "WWSEALED"u8]));
    }

    private void CheckIdentity()
    {
        var sector = _random.Pick(LogLimits.SectorBytesMin, LogLimits.SectorBytesMax);
        var identity = new IdentityFile(new(Number(), new(Number()), Number()), _random.Pick(8 * sector, LogLimits.SegmentBytesMax), sector)
        {
            Format = _random.Between(IdentityFile.Version, IdentityFile.VersionMax),
        };
        Check(identity, identity.Encode()[..48], Read, covered: 14);
        CheckCopies(identity, identity.Encode(), Read);
        Unless(Read((identity with { Format = _random.Pick(IdentityFile.Version - 1, IdentityFile.VersionMax + 1) }).Encode()) is null);
        (int, int)[] invalid = [(4096, 256), (1 << 20, 1 << 17), (6000, 600), (3584, 512), ((1 << 30) + 512, 512), (4097, 512)];
        foreach (var (segmentBytes, sectorBytes) in invalid)
        {
            UnlessLive(Read(new IdentityFile(default, segmentBytes, sectorBytes).Encode()) is null);
        }

        static IdentityFile? Read(byte[] bytes)
        {
            IdentityFile? read = null;
            _ = Throws<LogFormatException>(() => read = IdentityFile.Decode(bytes));
            return read;
        }
    }

    private void CheckSnapshotHeader()
    {
        var members = new ConfState
        {
            Voters = [new(Number())],
            Witnesses = [.. Enumerable.Range(0, LogLimits.ConfStateNodesMax).Select(_ => new NodeId(Number()))],
        };
        var parts = _random.Between(0, 1);
        var header = new SnapshotHeader(new(Number()), new(new(Number()), new(Number()), members), 9, _salt, _random.Chance(0.5))
        {
            PartCount = parts,
            PartBytes = 9 * parts,
        };
        Check(header, header.Encode()[..(SnapshotHeader.Bytes / 2)], Read, covered: 20);
        CheckCopies(header, header.Encode(), Read);
        Unless(header.Encode()[12] == SnapshotHeader.Version + parts);
        foreach (var (count, bytes) in ((int, int)[])[(-1, 1), (0, 1), (1, 0), (1, 10)])
        {
            UnlessLive(Read((header with { PartCount = count, PartBytes = bytes }).Encode()) is null);
        }

        SnapshotHeader? Read(byte[] bytes) =>
            SnapshotHeader.TryRead(bytes, out var read) && read.Metadata.ConfState.IsEquivalentTo(members)
                ? read with
                {
                    Metadata = read.Metadata with { ConfState = members },
                }
                : null;
    }

    private void CheckParts()
    {
        var (table, places, own) = (new PartTable(), new List<(PartReference? Part, long Position)>(), 0);
        for (var row = 0; row < 6; row++)
        {
            places.AddRange(Enumerable.Range(0, _random.Between(0, 3)).Select(_ => ((PartReference?)null, (long)own++)));
            var part = new PartReference(Number(), _random.Between(2, 4), _salt);
            table.Add(places.Count, part);
            places.AddRange(Enumerable.Range(0, part.Bytes).Select(at => ((PartReference?)part, (long)at)));
        }

        var rows = table.Encode();
        var read = PartTable.Decode(rows, places.Count);
        foreach (var (at, (part, position)) in places.Index())
        {
            Unless(read?.Locate(at) == (part, position, places.Skip(at).TakeWhile(place => place.Part == part).Count()));
        }

        UnlessLive(PartTable.Decode(rows, places.Count - 1) is null && PartTable.Decode(new byte[PartTable.RowBytes], 1) is null);
        rows[PartTable.RowBytes] = (byte)(rows[0] + 1);
        UnlessLive(PartTable.Decode(rows, places.Count) is null);
    }

    private void CheckReference()
    {
        var reference = new SnapshotReference(_random.Pick(0, (long)Number()), (uint)Number());
        Check(
            reference,
            reference.Encode().ToArray(),
            static bytes => SnapshotReference.TryDecode(bytes, out var read) ? read : null,
            covered: 0
        );
        UnlessLive(!SnapshotReference.TryDecode(new SnapshotReference(-1, 0).Encode().Span, out _));
    }
}
