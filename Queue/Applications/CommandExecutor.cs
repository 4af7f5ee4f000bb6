using System.Buffers;
using Wetware.Protocol.Machines;

namespace Wetware.Queue.Applications;

/// <summary>Gives a single command or query to the machine of the application, and writes its result.</summary>
internal sealed class CommandExecutor(IReplicatedMachine machine, MachineEffects effects, IdempotencyTable keys)
{
    private ArrayBufferWriter<byte> _result = new();

    /// <summary>Applies a command unless its tag forbids that, and adds its result to a reply. It throws what the machine throws.</summary>
    public void Execute(in CommandTag tag, ReadOnlySpan<byte> command, IBufferWriter<byte> reply)
    {
        if (tag.Needed == CommandTag.Unreadable)
        {
            effects.Commands++;
            MachineRequest.WriteItem(reply, command, MachineStatus.Rejected);
        }
        else if (tag.Key != UInt128.Zero && keys.Find(tag) is { } first)
        {
            var isRepeat = first.Command == StateHash.Of(command);
            var status = first.Status + (tag.MarksReplay ? CommandTag.ReplayMark : 0);
            MachineRequest.WriteItem(reply, isRepeat ? first.Reply : default, isRepeat ? status : MachineStatus.KeyReused);
        }
        else if (tag.Needed > effects.Version)
        {
            MachineRequest.WriteItem(reply, default, MachineStatus.VersionTooNew);
        }
        else if (tag.Key != UInt128.Zero && keys.IsFull)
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
            // Every replica has got equally far, so what the command has done until then stays.
            effects.Reject(rule);
        }

        var status =
            effects.Rejection is not null ? MachineStatus.Rejected
            : _result.WrittenCount > MachineLimits.ReplyBytesMax ? MachineStatus.TooLarge
            : MachineStatus.Ok;
        var result = status == MachineStatus.Ok ? _result.WrittenSpan : default;
        // The wording of a rejection is left out, so that a build can change it.
        effects.EndCommand(status, result);
        if (effects.Rejection is { } reason)
        {
            result = MachineText.Encode(reason);
        }

        MachineRequest.WriteItem(reply, result, status);
        if (tag.Key != UInt128.Zero)
        {
            keys.Add(new(tag.Key, tag.Alias, StateHash.Of(command), effects.Clock + (1_000UL * tag.KeySeconds), status, result.ToArray()));
        }
    }

    private ArrayBufferWriter<byte> NewResult()
    {
        // One large answer does not keep its memory.
        _result = _result.Capacity > 2 * MachineLimits.ReplyBytesMax ? new() : _result;
        _result.ResetWrittenCount();
        return _result;
    }
}
