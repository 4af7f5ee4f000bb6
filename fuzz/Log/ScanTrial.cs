using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Format;
using Wetware.Testing.Disks;
using static Wetware.Fuzz.Log.TrialFailure;

namespace Wetware.Fuzz.Log;

/// <summary>
/// Damages random records and frames of a segment. A batch is the records of one write, followed by a frame that has the batch's number and
/// a copy of each record's header. A model that knows the damage says what a scan must report.
/// </summary>
internal sealed class ScanTrial(ulong seed) : IRecordSink
{
    private const int Sector = 512;

    private readonly BatchBuffer _buffer = new(Sector);
    private readonly List<Batch> _batches = [];
    private readonly List<(ulong Batch, int Offset, bool IsIntact)> _records = [];
    private readonly List<(ulong First, ulong Last)> _holes = [];
    private Prng _random = new(seed);
    private byte[] _written = [];
    private byte[] _bytes = [];

    /// <summary>
    /// The byte ranges of a written batch. The last range in <c>Records</c> is the record that marks the end of the batch's records.
    /// </summary>
    private sealed record Batch(ulong Sequence, Range[] Records, Range Frame, int End)
    {
        public int Start => Records[0].Start.Value;
    }

    public void Run()
    {
        using var segment = new Segment(1, new SimulatedDisk(0).Create("segment", 0), seed);
        for (var round = 0; round < 150; round++)
        {
            Scan(segment, isLast: _random.Chance(0.6));
        }
    }

    public void OnRecord(ulong sequence, in RecordHeader header, int offset, ReadOnlySpan<byte> payload, bool isIntact)
    {
        UnlessLive(header == RecordHeader.Read(_written.AsSpan(offset)));
        _records.Add((sequence, offset, isIntact));
    }

    public void OnHole(ulong firstSequence, ulong lastSequence) => _holes.Add((firstSequence, lastSequence));

    private void Scan(Segment segment, bool isLast)
    {
        _batches.Clear();
        _buffer.Clear();
        _written = new byte[Sector];
        var first = _random.Pick(1UL, 7UL, (1UL << 32) + 7);
        var next = first;
        for (var count = _random.Between(1, 4); count > 0; count--, next += _random.Chance(0.1) ? 3UL : 1)
        {
            _batches.Add(Write(segment, next, _written.Length));
        }

        var (end, stray) = (_written.Length, isLast && _random.Chance(0.25) ? next : 0);
        _written = [.. _written, .. new byte[stray > 0 || (isLast && _random.Chance(0.5)) ? Sector : 0]];
        if (stray > 0)
        {
            stray = WriteAstray(segment, stray, end) ? stray : 0;
        }

        _bytes = [.. _written];
        _batches.ForEach(Damage);
        var isForged = !isLast && _random.Chance(0.3) && Forge(_random.Pick<Batch>([.. _batches]).Frame, segment.Salt);

        // Only a batch's frame stores the upper 32 bits of its number. So a large first number is withheld from the scan only if that frame
        // is intact.
        first = _random.Chance(0.3) && (first <= uint.MaxValue || IsWhole(_batches[0].Frame)) ? 0 : first;
        var zeros = _bytes.Length - _bytes.AsSpan().TrimEnd((byte)0).Length;
        var found = Report(
            new SegmentScanner(_bytes, segment.Number, segment.Salt, Sector, first, isLast, this) { ZeroBytes = zeros }.Run(
                isLast ? 0 : next
            )
        );
        var expected = Report(Expect(first, isLast ? stray : next - 1, isLast));
        var isSame = found.Records.SequenceEqual(expected.Records) && Resumption(found.Result) == Resumption(expected.Result);
        Unless(isForged || (isSame && expected.Holes.All(hole => found.Holes.Any(other => other.Last >= hole.Last))));
        UnlessLive(
            isSame
                && found.Result == expected.Result
                && found.Holes.Select(static hole => hole.Last).SequenceEqual(expected.Holes.Select(static hole => hole.Last))
        );

        static ScanResult Resumption(ScanResult result) => result with { Batches = 0, TornBytes = 0, DamagedRecords = 0, LostBatches = 0 };
    }

    private (ScanResult Result, (ulong, int, bool)[] Records, (ulong First, ulong Last)[] Holes) Report(ScanResult result)
    {
        var report = (result, _records.ToArray(), _holes.ToArray());
        _records.Clear();
        _holes.Clear();
        return report;
    }

    private Batch Write(Segment segment, ulong sequence, int start)
    {
        var (records, at) = (new List<Range>(), start);
        _buffer.Open(segment, start, sequence);
        for (var count = _random.Pick(1, 2, 3, 3, 9, 10); count > 0; count--)
        {
            var payload = _random.Bytes(_random.Pick(0, _random.Between(1, 700), -(at + 48) & (Sector - 1), -(at + 96) & (Sector - 1)));
            var end = Align(at + RecordHeader.Padded(payload.Length) + 48) + Align(64 + (48 * (records.Count + 1)));
            Unless(!_buffer.Fits(payload.Length, end - Sector));
            UnlessLive(_buffer.Fits(payload.Length, end));
            Unless(
                _buffer.Add(
                    new()
                    {
                        Type = RecordType.Entry,
                        Batch = (uint)sequence,
                        Length = payload.Length,
                    },
                    payload
                ) == at
            );
            records.Add(at..(at + 48 + payload.Length));
            at += RecordHeader.Padded(payload.Length);
        }

        var frame = Align(at + 48);
        var batch = new Batch(sequence, [.. records, at..(at + 48)], frame..(frame + 64 + (48 * records.Count)), _buffer.Seal());
        var bytes = _buffer[_buffer.Batches[^1]];
        Unless(batch.End == Align(batch.Frame.End.Value) && !_buffer.IsEmpty);
        UnlessLive(
            !bytes[(at + 48 - start)..(frame - start)].ContainsAnyExcept((byte)0)
                && !bytes[(batch.Frame.End.Value - start)..].ContainsAnyExcept((byte)0)
        );
        UnlessLive(Unsafe.ByteOffset(in Unsafe.NullRef<byte>(), in bytes[0]) % Sector == 0);
        _written = [.. _written, .. bytes];
        Unless(_written.AsSpan(Sector).StartsWith(_buffer[_buffer.Batches[0]]));
        return batch;

        static int Align(int bytes) => (bytes + Sector - 1) / Sector * Sector;
    }

    /// <summary>
    /// Writes a stray batch: one sector later than where it belongs. Returns whether its frame is plausible for this segment.
    /// </summary>
    private bool WriteAstray(Segment segment, ulong sequence, int start)
    {
        var place = Write(segment, sequence, start).Frame;
        var bytes = _written.AsSpan(Sector)[place];
        Unless(FrameHeader.TryRead(bytes, segment.Salt, out var frame));
        var lastStart = _written.Length - frame.RecordBytes;
        frame = _random.Pick(frame, frame, frame with { Segment = 2 }, frame with { Start = lastStart + _random.Between(0, 1) });
        frame.Write(bytes, segment.Salt);
        return frame.Segment == segment.Number && frame.Start <= lastStart;
    }

    private void Damage(Batch batch)
    {
        while (_random.Chance(0.55))
        {
            var range = _random.Chance(0.3) ? batch.Frame : _random.Pick(batch.Records);
            var at = _random.Between(range.Start.Value, range.End.Value - 1);
            if (_random.Chance(0.5))
            {
                _bytes[at] ^= (byte)(1 << _random.Between(0, 7));
            }
            else if (_random.Chance(0.7))
            {
                Array.Clear(_bytes, at & -Sector, Sector);
            }
            else if (batch.Start > Sector && _batches[0].Records.All(IsWhole))
            {
                Array.Copy(_written, Sector, _bytes, batch.Start, Math.Min(_batches[0].End - Sector, batch.End - batch.Start));
            }
        }
    }

    /// <summary>Gives a frame a right checksum and an impossible content. It must count as damaged.</summary>
    private bool Forge(Range place, uint salt)
    {
        var bytes = _bytes.AsSpan(place);
        if (!IsWhole(place) || !FrameHeader.TryRead(bytes, salt, out var frame))
        {
            return false;
        }

        var forged = _random.Pick(
            frame with
            {
                Segment = 2,
            },
            frame with
            {
                Start = frame.Start - 8,
            },
            frame with
            {
                RecordBytes = frame.RecordBytes - 8,
            },
            frame with
            {
                Start = frame.Start + Sector,
            },
            frame
        );
        bytes[FrameHeader.Bytes + 7] = forged == frame ? _random.Pick<byte>(0x7f, 0xff) : (byte)0;
        forged.Write(bytes, salt);
        return true;
    }

    private bool IsWhole(Range range) => _bytes.AsSpan(range).SequenceEqual(_written.AsSpan(range));

    private bool IsUnwritten(Range range) =>
        _bytes
            .Chunk(Sector)
            .Take((range.Start.Value / Sector)..(((range.End.Value - 1) / Sector) + 1))
            .Any(static sector => !sector.AsSpan().ContainsAnyExcept((byte)0));

    /// <param name="first">The number of the first batch; zero if the scan is not told.</param>
    /// <param name="proven">
    /// The last batch that must have been written, as a stray frame or the next segment shows; zero if there is none.
    /// </param>
    /// <param name="isLast">Whether no segment follows.</param>
    private ScanResult Expect(ulong first, ulong proven, bool isLast)
    {
        var result = new ScanResult { NextSequence = first, End = Sector };
        for (var i = 0; i < _batches.Count; i++)
        {
            var (batch, framed) = (_batches[i], _batches.FindIndex(i, later => IsWhole(later.Frame)));
            var follows = result.NextSequence == 0 || result.NextSequence == batch.Sequence;
            var (isWhole, damaged) = (
                follows && batch.Records.All(IsWhole),
                Array.FindAll(batch.Records[..^1], record => !IsWhole(record))
            );
            if (!isWhole && framed < 0)
            {
                break;
            }

            if (!isWhole && framed > i)
            {
                (result, i) = (Lose(result, _batches[framed].Sequence - 1) with { End = _batches[framed].Start }, framed - 1);
                continue;
            }

            if (isLast && damaged.Length > 0 && !_batches.Skip(i + 1).Any(later => IsWhole(later.Frame)) && damaged.All(IsUnwritten))
            {
                return result with { TornBytes = batch.End - batch.Start };
            }

            result = follows ? result : Lose(result, batch.Sequence - 1);
            _records.AddRange(batch.Records[..^1].Select(record => (batch.Sequence, record.Start.Value, IsWhole(record))));
            result = new(
                result.Batches + 1,
                batch.Sequence + 1,
                batch.End,
                batch.Start,
                isWhole ? batch.Records[^1].End.Value - batch.Start : 0,
                0,
                result.DamagedRecords + damaged.Length,
                result.LostBatches
            );
        }

        return (result.NextSequence > 0 || !isLast) && proven >= result.NextSequence
            ? Lose(result, proven) with
            {
                LastRecordBytes = isLast ? 0 : result.LastRecordBytes,
            }
            : result with
            {
                TornBytes = isLast ? _bytes.AsSpan(result.End).TrimEnd((byte)0).Length : 0,
            };
    }

    private ScanResult Lose(ScanResult result, ulong last)
    {
        _holes.Add((Math.Max(1, result.NextSequence), last));
        return result with { NextSequence = last + 1, LostBatches = result.LostBatches + last + 1 - _holes[^1].First };
    }
}
