using System.Buffers;
using Wetware.Core;
using Wetware.Raft.Driver;

namespace Wetware.Raft.Tests.Driver;

/// <summary>
/// A machine of registers. A command is a key and a unique value, and its reply is the previous value. Each copy tells the shared record
/// what it applies, so that a command that is applied twice, or at two positions, fails at once.
/// </summary>
/// <param name="record">The commands in the order of the log, of all copies and lives.</param>
/// <param name="paddingBytes">Further bytes of each snapshot. They differ between copies, as the encodings of a real state do.</param>
/// <param name="seed">Makes the padding.</param>
internal sealed class Ledger(List<long> record, int paddingBytes = 0, ulong seed = 0) : IStateMachine
{
    public const int Keys = 2;

    public long[] Values { get; } = new long[Keys];

    public int Count { get; private set; }

    public int Loads { get; private set; }

    /// <summary>Runs in each <see cref="Apply"/>, to make it slow.</summary>
    public Action? Applying { get; set; }

    public static byte[] Command(int key, long value, int extraBytes = 0) =>
        [(byte)key, .. BitConverter.GetBytes(value), .. Enumerable.Repeat((byte)value, extraBytes)];

    public void Apply(ReadOnlySpan<byte> command, IBufferWriter<byte> reply)
    {
        var value = BitConverter.ToInt64(command[1..]);
        Assert.False(command[9..].ContainsAnyExcept((byte)value), $"command {value} is damaged");
        lock (record)
        {
            if (Count == record.Count)
            {
                Assert.False(record.Contains(value), $"command {value} is applied twice");
                record.Add(value);
            }

            Assert.True(record[Count] == value, $"position {Count} has the commands {record[Count]} and {value}");
        }

        Applying?.Invoke();
        Count++;
        reply.Write(BitConverter.GetBytes(Values[command[0]]));
        Values[command[0]] = value;
    }

    public void Save(Stream output)
    {
        using var writer = new BinaryWriter(output);
        writer.Write(seed);
        writer.Write(Padding(seed));
        writer.Write(Count);
        Array.ForEach(Values, writer.Write);
    }

    public void Load(Stream input)
    {
        using var reader = new BinaryReader(input);
        Assert.True(Padding(reader.ReadUInt64()).AsSpan().SequenceEqual(reader.ReadBytes(paddingBytes)), "the snapshot is a mix");
        Count = reader.ReadInt32();
        for (var key = 0; key < Keys; key++)
        {
            Values[key] = reader.ReadInt64();
        }

        Assert.Equal(-1, input.ReadByte());
        Loads++;
    }

    private byte[] Padding(ulong of)
    {
        var padding = new byte[paddingBytes];
        new Prng(of).Fill(padding);
        return padding;
    }
}
