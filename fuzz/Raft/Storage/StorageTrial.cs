using System.Buffers;
using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wetware.Queue;
using Wetware.Raft.Log;
using Wetware.Testing.Disks;
using static Wetware.Fuzz.Log.TrialFailure;

namespace Wetware.Fuzz.Raft.Storage;

/// <summary>
/// Compares a replica on a simulated disk with one in memory (the model). The stored replica keeps its data in parts: files that successive
/// snapshots share, with payloads, the message index or keys. Some parts only point to payloads in the log. The power fails at any step,
/// files are damaged, the disk fills, and the cluster level is raised on the way.
/// </summary>
internal sealed class StorageTrial : IDisposable
{
    private const int Rounds = 12;
    private const int Queues = 2;
    private const int Keys = 400;

    private readonly QueueMachine _model = new();
    private readonly List<byte[]> _replies = [];
    private Prng _random;
    private StoredReplica _replica;

    public StorageTrial(ulong seed)
    {
        _random = new Prng(seed);
        Disk = new SimulatedDisk(_random.Next()) { IsPrompt = true };
        _replica = new StoredReplica(Disk);
        Do(QueueCommand.RaiseLevel(ClusterLevel.Seventh));
        Do(QueueCommand.CreateQueue("one", new(Dedupe: false, AttemptsMax: 2) { DeadLetters = "two" }));
        Do(QueueCommand.CreateQueue("two", default));
    }

    public SimulatedDisk Disk { get; }

    /// <summary>Returns why the trial of a seed fails; null if it passes.</summary>
    public static string? Try(ulong seed)
    {
        try
        {
            using var trial = new StorageTrial(seed);
            trial.Run();
            return null;
        }
        catch (Exception failure)
            when (failure is Log.TrialFailure or InvariantException or IOException or LogException or QueueSnapshotException)
        {
            return $"{failure.GetType().Name}: {failure.Message}{Environment.NewLine}{failure.StackTrace}";
        }
    }

    public void Dispose()
    {
        _model.Dispose();
        _replica.Dispose();
    }

    public string[] FilesOf(string suffix) =>
        [.. Disk.List().Where(name => name.EndsWith(suffix, StringComparison.Ordinal)).Order(StringComparer.Ordinal)];

    public void RaiseLevel()
    {
        _replica.RaiseFormat();
        Do(QueueCommand.RaiseLevel(ClusterLevel.Max));
    }

    /// <summary>
    /// Publishes messages of up to <c>bytes</c> each. If the cluster level allows, they are encoded as one operation (a run).
    /// </summary>
    public void Publish(uint queue, int count, int bytes)
    {
        var operations = new QueueOperation[count];
        for (var i = 0; i < count; i++)
        {
            var payload = new byte[_random.Chance(0.9) ? bytes : _random.Between(0, bytes)];
            _random.Fill(payload);
            operations[i] = QueueOperation.Enqueue(new(queue), payload) with
            {
                Headers = _random.Chance(0.1) ? "header"u8.ToArray() : default,
            };
        }

        Transact(operations);
    }

    public QueueReply Do(QueueCommand command)
    {
        var bytes = new ArrayBufferWriter<byte>();
        QueueCodec.Encode(command, 0, 0, bytes);
        return Do(bytes.WrittenSpan.ToArray());
    }

    /// <summary>
    /// Applies one more entry, and stores a snapshot at that index. <c>meanwhile</c> steps of work run between its capture and its writing.
    /// </summary>
    public void Store(int meanwhile = 0)
    {
        Do(QueueCommand.Tick);
        _replica.Store(() => Work(meanwhile, publishing: 0.5));
    }

    /// <summary>Simulates <c>seconds</c> of background compaction of the log segments that only snapshot parts still refer to.</summary>
    public void Compact(int seconds)
    {
        for (var second = 0; second < seconds; second++)
        {
            _replica.Log.Snapshots.Parts.Compact();
        }
    }

    public void Restart()
    {
        _replica.Dispose();
        Start();
    }

    /// <summary>Compares all messages and keys with those of the model.</summary>
    public void Compare()
    {
        for (var queue = 1U; queue <= Queues; queue++)
        {
            for (var (from, next) = (ulong.MaxValue, 0UL); next != from; )
            {
                from = next;
                var expected = Scan(_model, queue, from);
                var actual = Scan(_replica.Machine, queue, from);
                Unless(expected.Next == actual.Next && expected.Entries.Count == actual.Entries.Count);
                foreach (var (one, other) in expected.Entries.Zip(actual.Entries))
                {
                    Unless((one.Offset, one.State, one.Attempts) == (other.Offset, other.State, other.Attempts));
                    Unless(one.Payload.Span.SequenceEqual(other.Payload.Span) && one.Headers.Span.SequenceEqual(other.Headers.Span));
                }

                next = expected.Next;
            }
        }

        Unless(KeysOf(_model).SequenceEqual(KeysOf(_replica.Machine)));
    }

    private static QueueAnswer Scan(QueueMachine machine, uint queue, ulong from) =>
        Ask(machine, QueueQuery.Scan(new(queue), from, QueueLimits.ScanCountMax));

    private static IEnumerable<(string Key, ulong Revision, string Value)> KeysOf(QueueMachine machine)
    {
        for (KeyValue last = default; Ask(machine, QueueQuery.List(default, last.Key)).Keys is [_, ..] page; last = page[^1])
        {
            foreach (var key in page)
            {
                yield return (Convert.ToHexString(key.Key.Span), key.Revision, Convert.ToHexString(key.Value.Span));
            }
        }
    }

    private static QueueAnswer Ask(QueueMachine machine, QueueQuery query)
    {
        var question = new ArrayBufferWriter<byte>();
        var answer = new ArrayBufferWriter<byte>();
        QueueCodec.Encode(query, question);
        machine.Query(question.WrittenSpan, answer);
        return QueueCodec.DecodeAnswer(answer.WrittenMemory);
    }

    private static byte[] NameOf(int key) => System.Text.Encoding.UTF8.GetBytes($"key/{key:000}");

    private void Run()
    {
        var raisedAt = _random.Chance(0.5) ? 0 : _random.Between(1, Rounds / 2);
        PutKeys(0, _random.Chance(0.7) ? Keys : 1);
        for (var round = 0; round < Rounds; round++)
        {
            if (round == raisedAt)
            {
                Unless(FilesOf(".map").Length == 0);
                RaiseLevel();
            }

            Disk.CrashAtStep = _random.Chance(0.4) ? Disk.Steps + _random.Between(1, 250) : -1;
            try
            {
                Work(_random.Between(1, 12), publishing: round % 6 < 4 ? 0.85 : 0.3);
                Store(meanwhile: _random.Between(0, 4));
                Compact(_random.Between(0, 12));
                Disk.CrashAtStep = -1;
                Disturb();
            }
            catch (SimulatedCrashException)
            {
                Disk.CrashAtStep = -1;
                Disk.Crash();
                Start();
            }
        }

        Compare();
        Do(QueueCommand.DeleteQueue(new(1)));
        Do(QueueCommand.DeleteQueue(new(2)));
        DeleteKeys(0, Keys);
        Store();
        UnlessLive(FilesOf(".part").Length + FilesOf(".map").Length + FilesOf(".retained").Length == 0);
    }

    private void Disturb()
    {
        switch (_random.Below(6))
        {
            case 0:
                _replica.Load(isReceived: true);
                CatchUp();
                break;
            case 1:
                Restart();
                break;
            case 2:
                Damage();
                break;
            case 3:
                Fill();
                break;
        }
    }

    /// <summary>Fills the disk. Compaction and snapshots may then fail, but no data may be lost.</summary>
    private void Fill()
    {
        Do(QueueCommand.Tick);
        Disk.Capacity = Disk.List().Sum(name => (long)Disk.Contents(name).Length) + _random.Between(0, 3 * StoredReplica.ChunkBytes);
        try
        {
            _replica.Log.Snapshots.Parts.Reclaim(new(StoredReplica.SegmentBytes, StoredReplica.SegmentBytes) { WasShort = true });
            _replica.Store(static () => { });
        }
        catch (DiskFullException)
        {
            _replica.Log.Snapshots.DeletePartial();
        }

        Compare();
        Disk.Capacity = long.MaxValue;
    }

    /// <summary>
    /// Damages or deletes a part, or a log segment that only parts still need. The replica must find what it has lost, and take that from
    /// the model.
    /// </summary>
    private void Damage()
    {
        string[] names = [.. FilesOf(".map"), .. FilesOf(".retained"), .. FilesOf(".part")];
        if (names.Length == 0)
        {
            return;
        }

        var name = names[_random.Below((ulong)names.Length)];
        var isMissing = _random.Chance(0.2);
        if (isMissing)
        {
            Disk.Delete(name);
        }
        else
        {
            Disk.CorruptAt(name, (long)_random.Below((ulong)Disk.Contents(name).Length));
        }

        // Read every part to find the damage, as a node's background scrubber does.
        var parts = _replica.Log.Snapshots.Parts;
        parts.BeginScrub();
        foreach (var part in parts.OpenUnverified())
        {
            using (part)
            {
                _ = Throws<IOException>(() => part.Read(0, new byte[part.Length]));
            }
        }

        Unless(parts.DamagedFiles.Count > 0 || name.EndsWith(".retained", StringComparison.Ordinal));
        var repair = _replica.Machine.Repair;
        if (repair.IsIndexDamaged)
        {
            // A restart rebuilds the on-disk index.
            Restart();
            return;
        }

        repair.SearchAll();
        Unless(isMissing || repair.Count <= (name.EndsWith(".map", StringComparison.Ordinal) ? 0 : 1));
        foreach (var damaged in repair.List(0, int.MaxValue))
        {
            Unless(repair.TryReplace(damaged, _model.Repair.Read(damaged.Queue, damaged.Offset, damaged.Key.Span)));
        }

        Compare();
        Store();
        UnlessLive(parts.DamagedFiles.All(static file => file.Groups.Count == 0));
        parts.Trust();
    }

    private void Start()
    {
        _replica = new StoredReplica(Disk);
        _replica.Load(isReceived: false);
        CatchUp();
        Unless(!_replica.Log.Snapshots.Parts.IsSnapshotDamaged);
    }

    /// <summary>Applies the rest of the log. The model takes an entry when it is applied for the first time.</summary>
    private void CatchUp()
    {
        while (_replica.Machine.Applied < _replica.Group.StoredLast)
        {
            var (command, reply) = _replica.ApplyNext();
            if (_replica.Machine.Applied > _model.Applied)
            {
                var expected = new ArrayBufferWriter<byte>();
                _model.Apply(_model.Applied.Next, _model.Applied.Next.Value, command, expected);
                _replies.Add(expected.WrittenSpan.ToArray());
            }

            Unless(reply.AsSpan().SequenceEqual(_replies[(int)_replica.Machine.Applied.Value - 1]));
        }

        Unless(_replica.Machine.Applied == _model.Applied && _replica.Machine.Digest == _model.Digest);
    }

    private QueueReply Do(byte[] command)
    {
        _replica.Append(command);
        CatchUp();
        return QueueCodec.DecodeReply(_replies[^1]);
    }

    private void Transact(QueueOperation[] operations)
    {
        var bytes = new PooledBuffer();
        QueueCodec.EncodePooled(operations, 0, 0, joins: _model.Level >= FeatureLevel.Runs, bytes);
        Unless(Do(bytes.Written.ToArray()).Status == QueueStatus.Ok);
    }

    /// <summary>Changes a few neighbouring keys, so that most leaves of the tree of keys stay unchanged.</summary>
    private void ChangeKeys()
    {
        var first = _random.Between(0, Keys - 1);
        var count = _random.Between(1, Math.Min(40, Keys - first));
        if (_random.Chance(0.7))
        {
            PutKeys(first, count);
        }
        else
        {
            DeleteKeys(first, count);
        }
    }

    private void PutKeys(int first, int count)
    {
        foreach (var batch in Enumerable.Range(first, count).Chunk(50))
        {
            Transact([.. batch.Select(key => QueueOperation.Put(NameOf(key), NextValue()))]);
        }
    }

    private void DeleteKeys(int first, int count)
    {
        foreach (var batch in Enumerable.Range(first, count).Chunk(50))
        {
            Transact([.. batch.Select(static key => QueueOperation.Delete(NameOf(key)))]);
        }
    }

    private byte[] NextValue()
    {
        var value = new byte[_random.Chance(0.02) ? _random.Between(600, 1_500) : _random.Between(0, 100)];
        _random.Fill(value);
        return value;
    }

    private void Work(int steps, double publishing)
    {
        for (var step = 0; step < steps; step++)
        {
            if (_random.Chance(0.15))
            {
                ChangeKeys();
            }

            var queue = _random.Chance(0.8) ? 1U : 2U;
            if (_random.Chance(publishing))
            {
                var bytes = _random.Chance(0.1) ? _random.Between(500, 6_000) : _random.Between(20, 120);
                Publish(queue, _random.Between(1, 12_000 / bytes), bytes);
                continue;
            }

            var leased = Do(QueueCommand.Lease(new(queue), _random.Between(1, 300), (uint)_random.Between(2, 30))).Messages;
            Transact([.. leased.Where(_ => _random.Chance(0.98)).Select(message => QueueOperation.Ack(new(queue), message.Token))]);
        }
    }
}
