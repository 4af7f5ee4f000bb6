using Wetware.Protocol.Machines;

namespace Wetware.Queue.Applications;

/// <summary>The results of a machine's commands by their idempotency keys. A key leaves only when it expires.</summary>
internal sealed class IdempotencyTable
{
    /// <summary>Bytes that a key costs besides its reply.</summary>
    private const int KeyBytes = 160;

    // Invariant: both have the same results.
    private readonly Dictionary<UInt128, Result> _byKey = [];
    private readonly PriorityQueue<Result, ulong> _byExpiry = new();

    public long Bytes { get; private set; }

    public bool IsFull => Bytes >= MachineLimits.IdempotencyBytesMax;

    public Result? Find(UInt128 key) => _byKey.GetValueOrDefault(key);

    public void Add(Result result)
    {
        _byKey.Add(result.Key, result);
        _byExpiry.Enqueue(result, result.Expiry);
        Bytes += Cost(result);
    }

    public void Expire(ulong clock)
    {
        while (_byExpiry.TryPeek(out var first, out var expiry) && expiry <= clock)
        {
            _byKey.Remove(_byExpiry.Dequeue().Key);
            Bytes -= Cost(first);
        }
    }

    /// <summary>Returns what writes the current content, on any thread.</summary>
    public Action<BinaryWriter> Capture()
    {
        Result[] results = [.. _byKey.Values];
        return output =>
        {
            output.Write(results.Length);
            foreach (var result in results.OrderBy(static one => one.Key))
            {
                output.Write((ulong)(result.Key >> 64));
                output.Write((ulong)result.Key);
                output.Write(result.Command);
                output.Write(result.Expiry);
                output.Write((byte)result.Status);
                output.Write(result.Reply.Length);
                output.Write(result.Reply);
            }
        };
    }

    public void Load(BinaryReader input)
    {
        for (var left = input.ReadInt32(); left > 0; left--)
        {
            Add(
                new(
                    Key: new(input.ReadUInt64(), input.ReadUInt64()),
                    Command: input.ReadUInt64(),
                    Expiry: input.ReadUInt64(),
                    Status: (MachineStatus)input.ReadByte(),
                    Reply: input.ReadBytes(Math.Min(input.ReadInt32(), MachineLimits.ReplyBytesMax))
                )
            );
        }
    }

    private static long Cost(Result result) => KeyBytes + result.Reply.Length;

    /// <param name="Key">The hash of the key.</param>
    /// <param name="Command">The hash of its command.</param>
    /// <param name="Expiry">When it is forgotten, in Unix milliseconds.</param>
    /// <param name="Status">The status of the command.</param>
    /// <param name="Reply">Its reply, or the reason of its rejection.</param>
    internal sealed record Result(UInt128 Key, ulong Command, ulong Expiry, MachineStatus Status, byte[] Reply);
}
