using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wetware.Queue.Frontier;
using Wetware.Queue.Sessions;

namespace Wetware.Queue.Snapshots;

/// <summary>
/// Loads a snapshot into an empty state. The payloads stay in the snapshot until they are used, except for a small state, which is read
/// completely. Loading computes the digest (the hash of the replicated state) again. If it equals the stored one, the state is complete.
/// </summary>
/// <param name="bytes">The snapshot.</param>
/// <param name="state">Receives the queues, messages and keys.</param>
/// <param name="sessions">Receives the sessions.</param>
/// <param name="cacheBytes">Bytes of payloads that fit in memory.</param>
internal sealed class SnapshotLoader(IStoredBytes bytes, QueueState state, SessionTable sessions, long cacheBytes)
{
    private readonly PayloadLoader _payloads = new(state);
    private SnapshotReader _reader = new(bytes, bytes.Length);

    /// <summary>
    /// The snapshot's format number, which is the last digit of its magic. Older formats are still read, so that older data folders stay
    /// usable.
    /// </summary>
    private int _format;

    private bool HasChunks => _format >= 6;

    private bool HasRetention => _format >= 5;

    private bool HasPayloadsFirst => _format >= 4;

    private bool HasAccounts => _format >= 3;

    /// <summary>Loads the snapshot.</summary>
    /// <returns>
    /// The index of the last command, and the expected digest. The digest is null for formats below 4, which computed it differently.
    /// </returns>
    /// <exception cref="QueueSnapshotException">The snapshot is damaged.</exception>
    public (LogIndex Applied, ulong? Digest) Load()
    {
        var start = Begin();
        var applied = new LogIndex(_reader.UInt64());
        ulong? digest = HasPayloadsFirst ? _reader.UInt64() : null;
        if (_format >= QueueSnapshot.FormatWithLevel)
        {
            var level = (int)_reader.UInt32();
            SnapshotReader.Require(
                level >= FeatureLevel.StoredLevel && level <= ClusterLevel.Max,
                $"the snapshot has cluster level {level}, and this release supports levels {ClusterLevel.Min} to {ClusterLevel.Max}"
            );
            state.RaiseLevel(level);
        }

        if (HasChunks)
        {
            _payloads.LoadChunks(_reader);
        }

        var clock = _reader.UInt64();
        SnapshotReader.Require(clock <= QueueLimits.TimeMillisecondsMax, "the snapshot's clock is out of range");
        state.SetClock(clock);
        if (state.Level >= FeatureLevel.Dates)
        {
            var dates = state.Dates = new(_reader.UInt64(), _reader.UInt64(), _reader.UInt64(), _reader.UInt64(), _reader.UInt64());
            SnapshotReader.Require(
                dates.Offset <= clock && dates.Gap <= dates.GapEnd && dates.GapEnd <= clock,
                "the snapshot's clock is out of range"
            );
        }

        var isFirst = _format == 1;
        var lastNumber = isFirst ? QueueLimits.QueuesMax : _reader.UInt32();
        SnapshotReader.Require(lastNumber <= int.MaxValue, "the snapshot's queue numbers are out of range");
        var parts = new SnapshotParts(bytes, _payloads.IndexParts);
        using var index = new IndexLoader(_reader, parts, _format, state, _payloads);
        var queues = _reader.Count(QueueLimits.QueuesMax, QueueSnapshot.QueueBytesMin);
        for (var i = 0; i < queues; i++)
        {
            // In the first format, the queues had the numbers from 1 on.
            var number = isFirst ? (uint)i + 1 : _reader.UInt32();
            SnapshotReader.Require(
                number > (uint)state.Queues.LastNumber && number <= lastNumber && state.Queues.IsFree((int)number),
                "the snapshot's queue numbers are out of order"
            );
            LoadQueue((int)number, index);
        }

        index.End();
        if (!isFirst)
        {
            state.Queues.RestoreLastNumber((int)lastNumber);
            new KeyLoader(_reader, parts, _format, state, _payloads).Load();
        }

        parts.End();
        LoadSessions(clock);
        state.Seal();
        End(start);
        return (applied, digest);
    }

    /// <summary>Reads the format, and moves the reader to the section with the fields.</summary>
    /// <returns>The position of that section.</returns>
    private long Begin()
    {
        Span<byte> field = stackalloc byte[sizeof(ulong)];
        var magic = field[..sizeof(uint)];
        SnapshotReader.Require(bytes.Length >= 2 * sizeof(ulong), "the snapshot is truncated");
        bytes.Read(0, magic);
        _format = magic[^1] - '0';
        SnapshotReader.Require(
            magic.StartsWith("WWQ"u8) && _format > 0 && _format <= QueueSnapshot.FormatWithLevel,
            "this is not a queue snapshot of a known version"
        );
        if (!HasPayloadsFirst)
        {
            _reader = new SnapshotReader(bytes, 0);
            _ = _reader.UInt32();
            return 0;
        }

        var last = bytes.Length - sizeof(uint) - sizeof(ulong);
        bytes.Read(last, field);
        var start = System.Buffers.Binary.BinaryPrimitives.ReadUInt64LittleEndian(field);
        SnapshotReader.Require(start >= sizeof(uint) && start <= (ulong)last, "the snapshot is truncated");
        _reader = new SnapshotReader(bytes, (long)start);
        return (long)start;
    }

    private void End(long start)
    {
        if (!HasPayloadsFirst)
        {
            // The older formats end with a digest that this release does not compute. It is skipped.
            _ = _reader.UInt64();
            _reader.End();
            return;
        }

        SnapshotReader.Require(_reader.UInt64() == (ulong)start, "the snapshot lacks payloads");
        _reader.End();
        _payloads.End(start, cacheBytes);
    }

    private uint ReadAccount() => HasAccounts ? _reader.UInt32() : 0;

    private void LoadQueue(int number, IndexLoader index)
    {
        var queue = QueueHeader.LoadOptions(_reader, _format, state, number);
        QueueHeader.LoadCounters(_reader, _format, state, queue);
        LoadKeys(queue.Keys?.New);
        if (HasRetention)
        {
            LoadKeys(queue.Keys?.Old);
        }

        LaneSnapshot.Load(_reader, queue.Lanes);
        var opened = 0UL;
        if (_format >= QueueSnapshot.FormatWithLevel)
        {
            LaneSnapshot.LoadProgress(_reader, queue.Lanes, state.Clock);
            opened = _reader.UInt64();
        }

        index.Load(queue);
        if (_format >= QueueSnapshot.FormatWithLevel)
        {
            DeadLetterSnapshot.Load(_reader, state, queue);
        }

        if (opened > 0)
        {
            SnapshotReader.Require(
                queue.Phase == QueuePhase.Arriving && opened <= QueueIndexBuilder.ItemsLeft(queue),
                "the snapshot contains a split in an impossible state"
            );
            (queue.Opening = new(state.Messages, queue)).Advance(opened);
        }

        if (queue.Backlog is { } backlog)
        {
            SnapshotReader.Require(HasChunks, "the snapshot's queue options are unknown");
            new BacklogLoader(_reader, backlog, queue.Lanes).Load(_payloads, _format, Limits.SlotsMax - state.Messages.Count);
        }
    }

    private void LoadKeys(KeySet? keys)
    {
        var count = _reader.Count(keys is null ? 0 : QueueLimits.KeysMax, bytesEach: 16);
        keys?.Reserve(count);
        for (var i = 0; i < count; i++)
        {
            var key = _reader.UInt128();
            SnapshotReader.Require(key != UInt128.Zero, "the snapshot contains an impossible key");
            keys!.Add(key);
        }
    }

    private void LoadSessions(ulong clock)
    {
        var nextId = _reader.UInt64();
        sessions.RestoreNextId(nextId);
        var count = _reader.Count(QueueLimits.SessionsMax, QueueSnapshot.SessionBytesMin);
        var used = 0UL;
        var kept = 0L;
        for (var i = 0; i < count; i++)
        {
            var id = _reader.UInt64();
            var lastUsed = _reader.UInt64();
            var account = ReadAccount();
            SnapshotReader.Require(id > 0 && sessions.Find(id) is null, "the snapshot contains a session with an invalid number");
            SnapshotReader.Require(lastUsed >= used && lastUsed <= clock, "the snapshot's sessions are out of order");
            used = lastUsed;
            var session = sessions.Restore(id, lastUsed, account);
            for (var place = 0; place < QueueLimits.SessionWindow; place++)
            {
                var sequence = _reader.UInt64();
                var reply = _reader.Bytes(QueueLimits.ReplyBytesMax);
                kept += reply.Length;
                SnapshotReader.Require(kept <= QueueLimits.SessionBytesTotalMax, "the snapshot's sessions exceed a limit");
                if (sequence == 0)
                {
                    SnapshotReader.Require(reply.IsEmpty, "the snapshot contains a reply without a command");
                    continue;
                }

                SnapshotReader.Require(
                    sequence % QueueLimits.SessionWindow == (ulong)place,
                    "the snapshot contains a reply in the wrong place"
                );
                sessions.Keep(session, sequence, reply);
            }
        }
    }
}
