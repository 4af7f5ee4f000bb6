using System.Buffers;
using Wetware.Protocol.Machines;
using Wetware.Queue.Applications.Records;

namespace Wetware.Queue.Applications;

/// <summary>Gives a single command or query to the application's state machine, and writes its result.</summary>
internal sealed class CommandExecutor(IReplicatedMachine machine, MachineEffects effects, IdempotencyTable keys, RecordLog records)
{
    private ArrayBufferWriter<byte> _result = new();

    /// <summary>
    /// Applies a command and adds its result to a reply. It skips a command that is unreadable, repeats an idempotency key, needs a newer
    /// version of the machine, or has an idempotency key while the table of those keys is full. Exceptions of the machine pass through.
    /// </summary>
    public void Execute(in CommandTag tag, ReadOnlySpan<byte> command, IBufferWriter<byte> reply)
    {
        if (tag.Needed == CommandTag.Unreadable)
        {
            effects.Commands++;
            MachineRequest.WriteItem(reply, command, MachineStatus.Rejected);
        }
        else if (tag.Key != UInt128.Zero && Find(tag.Key, tag.Alias) is { Exists: true } first)
        {
            var isRepeat =
                tag.Fingerprint == 0
                    ? first.Command == StateHash.Of(command)
                    : CommandFingerprint.CanBeRepeat(first.Command, tag.Fingerprint);
            var status = first.Status + (tag.MarksReplay ? CommandTag.ReplayMark : 0);
            MachineRequest.WriteItem(reply, isRepeat ? first.Reply : default, isRepeat ? status : MachineStatus.KeyReused);
        }
        else if (tag.Needed > effects.Version)
        {
            MachineRequest.WriteItem(reply, default, MachineStatus.VersionTooNew);
        }
        else if (tag.Key != UInt128.Zero && !tag.UsesRecordLog && keys.IsFull)
        {
            MachineRequest.WriteItem(reply, default, MachineStatus.KeysFull);
        }
        else
        {
            Apply(tag, command, reply);
        }
    }

    /// <inheritdoc cref="MachineCore.Answer"/>
    public ReadOnlySpan<byte> Query(ReadOnlySpan<byte> query)
    {
        try
        {
            var answer = NewResult();
            answer.Write([(byte)MachineStatus.Ok]);
            machine.Query(query, answer);
            return effects.Version == 0 ? [(byte)MachineStatus.NotStarted]
                : _result.WrittenCount - 1 > MachineLimits.AnswerBytesMax ? [(byte)MachineStatus.TooLarge]
                : _result.WrittenSpan;
        }
        catch (Exception failure)
        {
            return (byte[])[(byte)MachineStatus.Rejected, .. MachineText.Encode(MachineText.Describe(failure))];
        }
    }

    private void Apply(in CommandTag tag, ReadOnlySpan<byte> command, IBufferWriter<byte> reply)
    {
        effects.BeginCommand(tag);
        try
        {
            machine.Apply(effects, command, NewResult());
        }
        catch (Exception failure) when ((tag.RejectsBadEffects || effects.HasRefusedOptions) && effects.RuleBehind(failure) is { } rule)
        {
            // The command asked for an invalid effect, such as a timer without a name. Every replica throws at the same point, so its
            // earlier effects can stay.
            effects.Reject(rule);
        }

        var status =
            effects.Rejection is not null ? MachineStatus.Rejected
            : _result.WrittenCount > MachineLimits.ReplyBytesMax ? MachineStatus.TooLarge
            : MachineStatus.Ok;
        var result = status == MachineStatus.Ok ? _result.WrittenSpan : default;
        // The checksum of results, which replicas compare, leaves out the text of a rejection, so that another build of the application can
        // word it differently.
        effects.EndCommand(status, result);
        if (effects.Rejection is { } reason)
        {
            result = MachineText.Encode(reason);
        }

        MachineRequest.WriteItem(reply, result, status);
        if (tag.Key != UInt128.Zero)
        {
            Remember(tag, command, status, result);
        }
    }

    private IdempotencyRecord Find(UInt128 key, UInt128 alias)
    {
        var record = Find(key);
        return record.Exists || alias == UInt128.Zero ? record : Find(alias);
    }

    private IdempotencyRecord Find(UInt128 hash) => keys.Find(hash) is { Exists: true } record ? record : records.Find(hash, effects.Clock);

    private void Remember(in CommandTag tag, ReadOnlySpan<byte> command, MachineStatus status, ReadOnlySpan<byte> result)
    {
        var record = new IdempotencyRecord
        {
            Key = tag.Key,
            Alias = tag.Alias,
            Command = tag.Fingerprint == 0 ? StateHash.Of(command) : tag.Fingerprint,
            Expiry = effects.Clock + (1_000UL * tag.KeySeconds),
            Status = status,
            Reply = result,
        };
        if (tag.UsesRecordLog)
        {
            records.Add(record);
        }
        else
        {
            keys.Add(record);
        }
    }

    private ArrayBufferWriter<byte> NewResult()
    {
        // A buffer that has grown for one large answer is dropped.
        _result = _result.Capacity > 2 * MachineLimits.ReplyBytesMax ? new() : _result;
        _result.ResetWrittenCount();
        return _result;
    }
}
