using System.Buffers;
using System.Globalization;
using System.Text;
using Wetware.Protocol.Machines;

namespace Wetware.Host.Tests.Machines;

/// <summary>A sum whose commands are words. Its options make it faulty.</summary>
internal sealed class ScriptedMachine : IReplicatedMachine
{
    private long _sum;
    private int _padding;

    public bool Throws { get; init; }

    public bool CannotLoad { get; init; }

    public long? DigestOffset { get; init; }

    /// <summary>Called by the command "wait".</summary>
    public Action? Wait { get; init; }

    /// <summary>Called while a captured copy of the state is saved. If this is null, the machine captures no copy.</summary>
    public Action? Saving { get; init; }

    public long Sum => _sum;

    public void Apply(MachineContext context, ReadOnlySpan<byte> command, IBufferWriter<byte> reply)
    {
        switch (Encoding.UTF8.GetString(command).Split(' '))
        {
            case ["add", var number]:
                _sum += long.Parse(number, CultureInfo.InvariantCulture) * context.Version;
                break;
            case ["pad", var bytes]:
                _padding = int.Parse(bytes, CultureInfo.InvariantCulture);
                break;
            case ["reply", var bytes]:
                _sum++;
                reply.Write(new byte[int.Parse(bytes, CultureInfo.InvariantCulture)]);
                return;
            case ["publish", var queue, var text]:
                context.Publish(queue, Encoding.UTF8.GetBytes(text));
                break;
            case ["group", var queue, var group]:
                Client.MachinePublishing.Publish(
                    context,
                    queue,
                    Encoding.UTF8.GetBytes(group),
                    new Client.PublishOptions { Group = group }
                );
                break;
            case ["inflate", var bytes]:
                context.Publish("large", new byte[int.Parse(bytes, System.Globalization.CultureInfo.InvariantCulture)]);
                break;
            case ["timer", var name]:
                context.SetTimer(name, context.Time.AddMilliseconds(50));
                break;
            case ["later"]:
                context.SetTimer($"+{context.CommandNumber}", context.Time.AddMinutes(30));
                break;
            case ["on", var date]:
                context.SetDateTimer($"+{context.CommandNumber}", DateTimeOffset.Parse(date, CultureInfo.InvariantCulture));
                Encoding.UTF8.GetBytes($"{context.Date:O}", reply);
                return;
            case ["poison"]:
                _sum += Throws ? throw new InvalidOperationException("poisoned") : 1_000;
                break;
            case ["wait"]:
                Wait?.Invoke();
                break;
            default:
                context.Reject("no such word");
                break;
        }

        Query([], reply);
    }

    public void OnTimer(MachineContext context, string timer)
    {
        if (timer.StartsWith('+'))
        {
            _sum++;
            return;
        }

        context.Publish("timers", Encoding.UTF8.GetBytes(timer));
    }

    public void Query(ReadOnlySpan<byte> query, IBufferWriter<byte> answer) =>
        Encoding.UTF8.GetBytes(
            query.IsEmpty ? _sum.ToString(CultureInfo.InvariantCulture) : throw new FormatException("bad query"),
            answer
        );

    public Action<Stream>? Capture(int version)
    {
        var copy = (ScriptedMachine)MemberwiseClone();
        return Saving is null
            ? null
            : output =>
            {
                Saving();
                copy.Save(output, version);
            };
    }

    public void Save(Stream output, int version)
    {
        using var writer = new BinaryWriter(output);
        writer.Write(_padding);
        writer.Write(new byte[_padding]);
        writer.Write(_sum);
    }

    public void Load(Stream input, int version)
    {
        using var reader = new BinaryReader(input);
        _padding = reader.ReadBytes(reader.ReadInt32()).Length;
        _sum = CannotLoad ? throw new InvalidDataException("not my format") : reader.ReadInt64();
        Assert.Equal(-1, input.ReadByte());
    }

    public ulong? Digest() => (ulong?)(_sum + DigestOffset);
}
