using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text;
using Wetware.Core;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Host.Services.Queues.Local;
using Wetware.Linearizability;
using Wetware.Protocol.Queues;
using Wetware.Testing.Simulations;

namespace Wetware.Fuzz.Raft;

/// <summary>
/// Clients of the keys of the real <c>QueueMachine</c>. Every written value is unique, so a value stands for the revision that a swap
/// expects. Commands have no command session, which would recognize a retry, so a command with an unknown outcome is not repeated.
/// </summary>
internal sealed class KeyWorkload(IScript<MapCall<string, string>> script) : IWorkload
{
    private readonly Testimony<object?, MapCall<string, string>, object?> _testimony = new(Model.Map<string, string>(missing: ""));

    /// <summary>The latest value of each key that is known to be applied, with its revision.</summary>
    private readonly Dictionary<string, (string Value, ulong Revision)> _applied = [];
    private int _written;

    public bool HasSessions => false;

    public long Answered => _testimony.Answered;

    public bool IsDone => script.IsDone;

    public CheckResult Search() => _testimony.Search();

    public IReplicatedState NewMachine() => new ReplicatedQueues(MemoryPayloadFiles.Tiny);

    public bool TryBegin(int client, out ClientRequest request)
    {
        request = default;
        if (!script.TryNext(client, out var asked))
        {
            return false;
        }

        var bytes = new ArrayBufferWriter<byte>();
        var (call, revision) = Made(asked);
        var key = Encoding.UTF8.GetBytes(call.Key);
        switch (call.Verb)
        {
            case Verb.Read:
                QueueCodec.Encode(QueueQuery.Get(key), bytes);
                break;
            case Verb.Write:
                Encode(bytes, QueueOperation.Put(key, Stored(call.Value!)));
                break;
            default:
                Encode(bytes, QueueOperation.Expect(key, revision), QueueOperation.Put(key, Stored(call.Value!)));
                break;
        }

        var id = _testimony.Invoke(client, call);
        request = new((ulong)id + 1, bytes.WrittenSpan.ToArray(), IsQuery: call.Verb == Verb.Read);
        return true;
    }

    public void Applied(ulong number, LogIndex index, ReadOnlySpan<byte> reply)
    {
        var call = _testimony[(int)number - 1];
        if (!_testimony.Place((int)number - 1, index))
        {
            throw new SimulationFailure($"'{call}' is applied again at {index}");
        }

        if (QueueCodec.DecodeReply(reply.ToArray()) is { Status: QueueStatus.Ok } done)
        {
            _applied[call.Key] = (call.Value!, done.Outcomes[^1].Offset);
        }
    }

    public void Answer(ulong number, LogIndex index, ReadOnlySpan<byte> reply)
    {
        var id = (int)number - 1;
        if (!_testimony.Place(id, index))
        {
            throw new SimulationFailure($"'{_testimony[id]}' was applied elsewhere, but is said to stand at {index}");
        }

        _testimony.Return(id, Told(_testimony[id], reply));
    }

    public void Abandon(ulong number)
    {
        // The operation stays in the history with an unknown outcome.
    }

    public void End() => script.End();

    public string? Check() => _testimony.Check();

    [SuppressMessage("Performance", "CA1859", Justification = "A compare-and-swap answers with a Boolean.")]
    private static object Told(in MapCall<string, string> call, ReadOnlySpan<byte> reply)
    {
        if (call.Verb == Verb.Read)
        {
            var keys = QueueCodec.DecodeAnswer(reply.ToArray()).Keys;
            return keys.Count == 0 ? "" : Encoding.UTF8.GetString(keys[0].Value.Span).TrimStart();
        }

        var status = QueueCodec.DecodeReply(reply.ToArray()).Status;
        if (call.Verb == Verb.Write)
        {
            Invariant.Check(status == QueueStatus.Ok);
            return "ok";
        }

        Invariant.Check(status is QueueStatus.Ok or QueueStatus.KeyChanged);
        return status == QueueStatus.Ok;
    }

    /// <summary>A fifth of the values are large, and so go through files.</summary>
    private static byte[] Stored(string value) =>
        Encoding.UTF8.GetBytes(value[^1] is '3' or '8' ? value.PadLeft(QueueLimits.SmallValueBytesMax + 1) : value);

    private static void Encode(ArrayBufferWriter<byte> bytes, params QueueOperation[] operations) =>
        QueueCodec.Encode(QueueCommand.Transact(operations), session: 0, sequence: 0, bytes);

    /// <summary>Replaces the values of a call by unique ones.</summary>
    private (MapCall<string, string> Call, ulong Revision) Made(in MapCall<string, string> asked)
    {
        if (asked.Verb == Verb.Read)
        {
            return (MapCall<string, string>.Get(asked.Key), 0);
        }

        var value = (++_written).ToString(CultureInfo.InvariantCulture);
        if (asked.Verb != Verb.CompareAndSwap)
        {
            return (MapCall<string, string>.Put(asked.Key, value), 0);
        }

        var (expected, revision) = _applied.GetValueOrDefault(asked.Key, ("", 0UL));
        return (MapCall<string, string>.CompareAndSwap(asked.Key, expected, value), revision);
    }
}
