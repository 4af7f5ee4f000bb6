using System.Buffers;
using Wetware.Core;
using Wetware.Fuzz.Raft;
using Wetware.Protocol.Queues;
using Wetware.Queue;

namespace Wetware.Fuzz.Queue;

/// <summary>One run of random commands on three replicas. It depends only on the seed.</summary>
internal sealed class QueueRun(ulong seed, bool isCanary)
{
    private const int Queues = 4;

    /// <summary>After this many commands, one replica recounts its state. The replicas take turns.</summary>
    private const int RecountCommands = 16;

    private readonly QueueMachine[] _replicas = [new(MemoryPayloadFiles.Tiny), new(MemoryPayloadFiles.Tiny), new()];
    private readonly ArrayBufferWriter<byte>[] _replies = [new(), new(), new()];
    private readonly List<(QueueId Queue, LeaseToken Token)> _leases = [];
    private readonly List<(ulong Id, ulong Next)> _sessions = [];
    private readonly List<byte[]> _sent = [];

    /// <summary>The current number of each queue, which changes when it is deleted and created again.</summary>
    private readonly QueueId[] _queues = new QueueId[Queues];
    private Prng _prng = new(seed);
    private ulong _now = 1;
    private ulong _index;
    private ulong _offset;

    /// <summary>A third of the runs start below the highest cluster level, which some raise later.</summary>
    private int FirstLevel => seed % 3 == 0 ? 1 + (int)(seed / 3 % (ulong)(Protocol.ClusterLevel.Max - 1)) : Protocol.ClusterLevel.Max;

    /// <summary>Returns a description of the fault; null if there was none.</summary>
    public string? Go(int commands)
    {
        try
        {
            for (var i = 0; i < commands; i++)
            {
                if (Step(i, isCanary && i == commands / 2) is { } trouble)
                {
                    return $"command {i} of seed {seed}: {trouble}";
                }
            }

            return null;
        }
        finally
        {
            foreach (var replica in _replicas)
            {
                replica.Dispose();
            }
        }
    }

    private string? Step(int step, bool poison)
    {
        _now += _prng.Chance(0.01) ? QueueLimits.SessionIdleMilliseconds : _prng.Below(300);
        var command =
            step == 0 ? QueueCommand.RaiseLevel(FirstLevel)
            : step <= Queues ? CreateQueue(step - 1)
            : Next();
        var bytes = Encode(command, out var isDamaged);
        if (step > Queues && _prng.Chance(0.01))
        {
            (bytes, isDamaged) = (SetClocks(), true);
        }

        var index = new LogIndex(++_index);
        for (var i = 0; i < _replicas.Length; i++)
        {
            var own = poison && i == 1 ? Encode(QueueCommand.OpenSession, out _) : bytes;
            _replies[i].ResetWrittenCount();
            _replicas[i].Apply(index, _now, own, _replies[i]);
        }

        if (!isDamaged)
        {
            Learn(command, QueueCodec.DecodeReply(_replies[0].WrittenMemory));
        }

        if (_prng.Chance(0.02))
        {
            Replace((int)_prng.Below(3), (int)_prng.Below(3));
        }

        if (step % RecountCommands == 0)
        {
            QueueRecount.Check(_replicas[step / RecountCommands % _replicas.Length]);
        }

        return Disagreement() ?? OtherValue() ?? Imbalance();
    }

    private string? Disagreement()
    {
        for (var i = 1; i < _replicas.Length; i++)
        {
            if (!_replies[0].WrittenSpan.SequenceEqual(_replies[i].WrittenSpan))
            {
                return $"replica {i} answered otherwise";
            }

            if (_replicas[0].Digest != _replicas[i].Digest)
            {
                return $"replica {i} has another digest";
            }
        }

        return null;
    }

    private string? Imbalance()
    {
        foreach (var queue in _queues)
        {
            if (_replicas[0].Stats(queue) is { } stats && stats.Accepted != stats.Acked + stats.Dropped + stats.Open + stats.Dead)
            {
                return $"queue {queue} lost or made up messages: {stats}";
            }
        }

        return null;
    }

    private void Replace(int target, int source)
    {
        var snapshot = new ArrayBufferWriter<byte>();
        _replicas[source].Snapshot(snapshot);
        if (_prng.Chance(0.3))
        {
            // A damaged snapshot must be refused without any change.
            var damaged = snapshot.WrittenSpan.ToArray();
            damaged[_prng.Below((ulong)damaged.Length)] ^= (byte)(1 << _prng.Between(0, 7));
            try
            {
                _replicas[target].Restore(new BytesInMemory(damaged));
                Invariant.Fail("a damaged snapshot was taken");
            }
            catch (QueueSnapshotException)
            {
                return;
            }
        }

        _replicas[target].Restore(new BytesInMemory(snapshot.WrittenMemory));
    }

    private static QueueCommand CreateQueue(int step) =>
        QueueCommand.CreateQueue(
            $"queue {step}",
            step switch
            {
                0 => default,
                1 => new QueueOptions(Dedupe: true, AttemptsMax: 3) { DeadLetters = "queue 3", DedupeMilliseconds = 2_000 },
                2 => new QueueOptions(Dedupe: true, AcceptedMax: 50),
                _ => new QueueOptions(MessagesMax: 10, AttemptsMax: 2)
                {
                    BytesMax = 100_000,
                    DropsOldest = true,
                    RetentionMilliseconds = 5_000,
                    DeadLetters = "queue 0",
                },
            }
        );

    private QueueCommand Next() =>
        _prng.Below(17) switch
        {
            0 => QueueCommand.OpenSession,
            1 => _prng.Chance(0.01) ? QueueCommand.RaiseLevel(Protocol.ClusterLevel.Max) : QueueCommand.Tick,
            2 => QueueCommand.CloseSession,
            16 when _prng.Chance(0.1) => QueueCommand.DeleteQueue(AnyQueue()),
            16 when _prng.Chance(0.3) => QueueCommand.Purge(AnyQueue(), _prng.Below(1000)),
            16 => CreateQueue((int)_prng.Below(Queues)),
            < 7 => QueueCommand.Lease(AnyQueue(), _prng.Between(0, 8), (uint)_prng.Between(0, 2000), _prng.Between(0, 2000)),
            _ => QueueCommand.Transact([.. Enumerable.Range(0, _prng.Between(0, 6)).Select(_ => Operation())]),
        };

    /// <summary>
    /// Returns a command that sets the cluster's date, as after a long downtime, or after the members' clocks were changed.
    /// </summary>
    private byte[] SetClocks()
    {
        const ulong Day = 24 * 60 * 60 * 1000;
        _now += _prng.Chance(0.3) ? Day : 0;
        _offset = Math.Min(_now - 1, _prng.Chance(0.5) ? _offset + (_prng.Below(2) * Day) : _prng.Below(2) * _prng.Below(2 * Day));
        using var builder = new Wetware.Capnp.MessageBuilder();
        var wire = builder.InitRoot<Protocol.Queues.Generated.Command.Builder>().InitSetDate();
        (wire.Date, wire.Started, wire.Grace) = (_now - _offset, _now, _prng.Below(60_000));
        return builder.ToArray();
    }

    private QueueId AnyQueue() => _prng.Chance(0.02) ? new((uint)_prng.Below(100)) : _queues[(int)_prng.Below(Queues)];

    private QueueOperation Operation()
    {
        if (_prng.Chance(0.15))
        {
            return OnKey();
        }

        if (_leases.Count == 0 || _prng.Chance(0.5))
        {
            var queue = AnyQueue();
            var payload = new byte[_prng.Chance(0.01) ? _prng.Between(0, QueueLimits.InlineBytesMax * 5 / 4) : _prng.Between(0, 300)];
            var isDated = _prng.Chance(0.1);
            var delay = isDated ? _now - _offset + _prng.Below(20_000) : _prng.Below(3) * 100;
            var operation =
                queue == _queues[1] || queue == _queues[2]
                    ? QueueOperation.Enqueue(queue, BitConverter.GetBytes(_prng.Below(400)), payload, delay)
                    : QueueOperation.Enqueue(queue, payload, delay);
            return operation with
            {
                IsScheduled = isDated,
                Priority = (byte)(_prng.Chance(0.2) ? _prng.Below(9) : 0),
                TimeToLiveMilliseconds = _prng.Chance(0.2) ? _prng.Below(1000) : 0,
                Headers = new byte[_prng.Chance(0.2) ? _prng.Between(0, 50) : 0],
                Group = operation.Milliseconds == 0 ? _prng.Below(4) : 0,
            };
        }

        var (leased, token) = _leases[(int)Math.Max(0, _leases.Count - 1 - (long)_prng.Below(6))];
        return _prng.Below(6) switch
        {
            < 3 => QueueOperation.Ack(leased, token),
            3 => QueueOperation.Nack(leased, token, (uint)_prng.Below(500), _prng.Chance(0.5)),
            4 => QueueOperation.Extend(leased, token, (uint)_prng.Below(3000)),
            _ => _prng.Chance(0.5) ? QueueOperation.Revive(leased, token.Offset) : QueueOperation.Drop(leased, token.Offset),
        };
    }

    private QueueOperation OnKey()
    {
        var (key, value) = (BitConverter.GetBytes(_prng.Below(30)), new byte[_prng.Between(0, 3 * QueueLimits.SmallValueBytesMax)]);
        _prng.Fill(value);
        return _prng.Below(8) switch
        {
            0 => QueueOperation.Expect(key, 0),
            1 => QueueOperation.Delete(key),
            _ => QueueOperation.Put(key, value, _prng.Chance(0.2) ? _prng.Below(5000) : 0),
        };
    }

    /// <summary>The digest has only the hashes of large values, so the values are compared too.</summary>
    private string? OtherValue()
    {
        var query = new ArrayBufferWriter<byte>();
        QueueCodec.Encode(QueueQuery.Get(BitConverter.GetBytes(_prng.Below(30))), query);
        for (var i = 0; i < _replicas.Length; i++)
        {
            _replies[i].ResetWrittenCount();
            _replicas[i].Query(query.WrittenSpan, _replies[i]);
        }

        return Disagreement();
    }

    private byte[] Encode(QueueCommand command, out bool isDamaged)
    {
        isDamaged = false;
        if (_sent.Count > 0 && _prng.Chance(0.05))
        {
            isDamaged = true; // A repeated command is not the one that was asked for, so nothing is learned from it.
            return _sent[(int)_prng.Below((ulong)_sent.Count)];
        }

        var (session, sequence) = (0UL, 0UL);
        if (_sessions.Count > 0 && command.Kind != CommandKind.OpenSession && _prng.Chance(0.5))
        {
            var which = (int)_prng.Below((ulong)_sessions.Count);
            (session, sequence) = _sessions[which];
            _sessions[which] = (session, sequence + 1);
        }

        var output = new ArrayBufferWriter<byte>();
        QueueCodec.Encode(command, session, sequence, output);
        var bytes = output.WrittenSpan.ToArray();
        if (_index > Queues && _prng.Chance(0.1))
        {
            isDamaged = true;
            for (var damage = _prng.Between(1, 4); damage > 0; damage--)
            {
                bytes[_prng.Below((ulong)bytes.Length)] = (byte)_prng.Next();
            }

            return _prng.Chance(0.2) ? bytes[..(int)_prng.Below((ulong)bytes.Length)] : bytes;
        }

        _sent.Add(bytes);
        return bytes;
    }

    private void Learn(QueueCommand command, QueueReply reply)
    {
        foreach (var message in reply.Messages)
        {
            _leases.Add((command.Queue, message.Token));
        }

        if (reply.Queue != QueueId.None)
        {
            _queues[command.Name[^1] - '0'] = reply.Queue;
        }

        if (reply.Session != 0)
        {
            _sessions.Add((reply.Session, 1));
        }
    }
}
