using Wetware.Core;

namespace Wetware.Queue.Applications.Records;

/// <summary>The chunks of a <see cref="RecordLog"/> in a self-contained stream: their number, and then each after its length.</summary>
internal static class RecordStream
{
    public static void Write(BinaryWriter output, IStoredBytes[] chunks)
    {
        output.Write(chunks.Length);
        foreach (var chunk in chunks)
        {
            var bytes = new byte[chunk.Length];
            chunk.Read(0, bytes);
            output.Write(bytes.Length);
            output.Write(bytes);
        }
    }

    public static List<IStoredBytes> Read(BinaryReader input)
    {
        List<IStoredBytes> chunks = [];
        for (var left = input.ReadInt32(); left > 0; left--)
        {
            var length = input.ReadInt32();
            if (length is <= 0 or > RecordChunk.BytesMax)
            {
                throw new InvalidDataException("its idempotency records are malformed");
            }

            var bytes = new byte[length];
            input.ReadExactly(bytes);
            chunks.Add(new MemoryChunk(bytes));
        }

        return chunks;
    }
}
