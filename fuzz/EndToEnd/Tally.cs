using System.Buffers;
using System.Globalization;
using Wetware.Protocol.Machines;

namespace Wetware.Fuzz.EndToEnd;

/// <summary>A machine that counts its commands, and publishes each of them after a timer.</summary>
internal sealed class Tally(Setup setup) : IReplicatedMachine
{
    public const string Name = "tally";
    public const string Receipts = "receipts";

    private long _count;

    public void Apply(MachineContext context, ReadOnlySpan<byte> command, IBufferWriter<byte> reply)
    {
        _count++;
        context.SetTimer($"{_count}/{BitConverter.ToInt64(command)}", context.Time.AddMilliseconds(1 << (int)(_count * 7 % 11)));
        Query([], reply);
    }

    public void OnTimer(MachineContext context, string timer) =>
        context.Publish(Receipts, BitConverter.GetBytes(long.Parse(timer.Split('/')[1], CultureInfo.InvariantCulture)));

    public void Query(ReadOnlySpan<byte> query, IBufferWriter<byte> answer) => answer.Write(BitConverter.GetBytes(_count));

    public ulong? Digest() => (ulong)_count;

    public void Save(Stream output, int version)
    {
        output.Write(BitConverter.GetBytes(_count));
        output.Write(new byte[setup.PaddingBytes]);
    }

    public void Load(Stream input, int version)
    {
        using var reader = new BinaryReader(input);
        _count = reader.ReadInt64();
    }
}
