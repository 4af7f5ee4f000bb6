using System.Buffers;
using System.Buffers.Binary;
using System.Globalization;
using System.Runtime.InteropServices;
using Wetware.Core;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Linearizability;
using Wetware.Testing.Simulations;

namespace Wetware.Fuzz.Raft;

/// <summary>A replicated map of numbers with get, put and compare-and-swap. Missing values are zero.</summary>
internal sealed class MapMachine : IReplicatedState
{
    private const int CallBytes = 2 + (2 * sizeof(long));

    private SortedDictionary<byte, long> _values = [];

    public ulong Digest { get; private set; }

    public long Bytes => sizeof(long) + (_values.Count * (1 + sizeof(long)));

    public static byte[] Encode(in MapCall<string, string> call)
    {
        var bytes = new byte[CallBytes];
        (bytes[0], bytes[1]) = ((byte)call.Verb, (byte)call.Key[0]);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(2), Number(call.Expected));
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(10), Number(call.Value));
        return bytes;
    }

    /// <summary>The machine's answer to a call.</summary>
    public static object? Decode(in MapCall<string, string> call, ReadOnlySpan<byte> reply)
    {
        var value = BinaryPrimitives.ReadInt64LittleEndian(reply);
        return call.Verb switch
        {
            Verb.Read => Text(value),
            Verb.CompareAndSwap => value == 1,
            _ => "ok",
        };
    }

    public static string Text(long value) => value == 0 ? "" : value.ToString(CultureInfo.InvariantCulture);

    public void Apply(LogIndex index, ulong time, ReadOnlySpan<byte> command, IBufferWriter<byte> reply)
    {
        var (key, expected, value) = (
            command[1],
            BinaryPrimitives.ReadInt64LittleEndian(command[2..]),
            BinaryPrimitives.ReadInt64LittleEndian(command[10..])
        );
        var isPut = (Verb)command[0] == Verb.Write;
        var happens = isPut || _values.GetValueOrDefault(key) == expected;
        if (happens)
        {
            _values[key] = value;
        }

        Digest = (Digest * 31) + GroupOracle.Content(command) + index.Value;
        Write(reply, happens ? 1 : 0);
    }

    public void Query(ReadOnlySpan<byte> query, IBufferWriter<byte> answer) => Write(answer, _values.GetValueOrDefault(query[1]));

    public IStateCapture Capture()
    {
        var output = new ArrayBufferWriter<byte>();
        Write(output, (long)Digest);
        foreach (var (key, value) in _values)
        {
            output.Write([key]);
            Write(output, value);
        }

        return new WrittenCapture(output.WrittenMemory);
    }

    public Action Load(IStoredBytes snapshot)
    {
        ReadOnlySpan<byte> bytes = BytesInMemory.ReadAll(snapshot);
        var (digest, values) = (MemoryMarshal.Read<ulong>(bytes), new SortedDictionary<byte, long>());
        for (bytes = bytes[sizeof(long)..]; !bytes.IsEmpty; bytes = bytes[(1 + sizeof(long))..])
        {
            values[bytes[0]] = BinaryPrimitives.ReadInt64LittleEndian(bytes[1..]);
        }

        return () => (Digest, _values) = (digest, values);
    }

    private static long Number(string? text) => string.IsNullOrEmpty(text) ? 0 : long.Parse(text, CultureInfo.InvariantCulture);

    private static void Write(IBufferWriter<byte> output, long value)
    {
        BinaryPrimitives.WriteInt64LittleEndian(output.GetSpan(sizeof(long)), value);
        output.Advance(sizeof(long));
    }
}
