using Wetware.Core;
using Wetware.Protocol.Machines;
using Wetware.Queue.Applications.Records;

namespace Wetware.Queue.Applications;

/// <summary>
/// The idempotency records of commands from below cluster level 9, which stay in memory until they expire. Later ones are in the
/// <see cref="RecordLog"/>.
/// </summary>
internal sealed class IdempotencyTable
{
    /// <summary>Bytes that a key costs besides its reply.</summary>
    private const int KeyBytes = 160;

    /// <summary>The flag in a saved status that says that an alias (a second hash that finds the same result) follows.</summary>
    private const int AliasMark = 0x80;

    // Invariant: both collections hold the same results. _byKey also lists a result under its alias, if it has one.
    private readonly Dictionary<UInt128, Result> _byKey = [];
    private readonly PriorityQueue<Result, ulong> _byExpiry = new();

    public long Bytes { get; private set; }

    public bool IsFull => Bytes >= MachineLimits.IdempotencyBytesMax;

    /// <summary>Returns the record that has a hash as its key or alias, if any.</summary>
    public IdempotencyRecord Find(UInt128 hash) =>
        _byKey.TryGetValue(hash, out var result)
            ? new()
            {
                Key = result.Key,
                Alias = result.Alias,
                Command = result.Command,
                Expiry = result.Expiry,
                Status = result.Status,
                Reply = result.Reply,
            }
            : default;

    public void Add(scoped in IdempotencyRecord record) =>
        Insert(new(record.Key, record.Alias, record.Command, record.Expiry, record.Status, record.Reply.ToArray()));

    public void Expire(ulong clock)
    {
        while (_byExpiry.TryPeek(out var first, out var expiry) && expiry <= clock)
        {
            _byKey.Remove(_byExpiry.Dequeue().Key);
            _byKey.Remove(first.Alias);
            Bytes -= Cost(first);
        }
    }

    /// <summary>Recounts the bytes, and checks that every result that can be found will expire.</summary>
    public void CheckInvariants()
    {
        var expiring = _byExpiry.UnorderedItems.Select(static one => one.Element).ToHashSet();
        Invariant.Check(Bytes == expiring.Sum(Cost) && expiring.IsSupersetOf(_byKey.Values));
    }

    /// <summary>Captures the table, and returns an action that writes the capture on any thread.</summary>
    public Action<BinaryWriter> Capture()
    {
        Result[] results = [.. _byExpiry.UnorderedItems.Select(static one => one.Element)];
        return output =>
        {
            output.Write(results.Length);
            foreach (var result in results.OrderBy(static one => one.Key))
            {
                Write(output, result.Key);
                output.Write(result.Command);
                output.Write(result.Expiry);
                output.Write((byte)(result.Status + (byte)(result.HasAlias ? AliasMark : 0)));
                if (result.HasAlias)
                {
                    Write(output, result.Alias);
                }

                output.Write(result.Reply.Length);
                output.Write(result.Reply);
            }
        };
    }

    public void Load(BinaryReader input)
    {
        for (var left = input.ReadInt32(); left > 0; left--)
        {
            var key = ReadHash(input);
            var command = input.ReadUInt64();
            var expiry = input.ReadUInt64();
            var status = input.ReadByte();
            var alias = status >= AliasMark ? ReadHash(input) : UInt128.Zero;
            var reply = input.ReadBytes(Math.Min(input.ReadInt32(), MachineLimits.ReplyBytesMax));
            Insert(new(key, alias, command, expiry, (MachineStatus)(status & ~AliasMark), reply));
        }
    }

    private static void Write(BinaryWriter output, UInt128 hash)
    {
        output.Write((ulong)(hash >> 64));
        output.Write((ulong)hash);
    }

    private static UInt128 ReadHash(BinaryReader input) => new(input.ReadUInt64(), input.ReadUInt64());

    private static long Cost(Result result) => KeyBytes + result.Reply.Length;

    private void Insert(Result result)
    {
        _byKey.Add(result.Key, result);
        if (result.HasAlias)
        {
            _byKey[result.Alias] = result;
        }

        _byExpiry.Enqueue(result, result.Expiry);
        Bytes += Cost(result);
    }

    /// <param name="Key">The hash of the idempotency key.</param>
    /// <param name="Alias">A second hash of that key (<see cref="CommandTag.Alias"/>); 0 for none.</param>
    /// <param name="Command">The hash of the command that first used the key.</param>
    /// <param name="Expiry">When the result is forgotten, in Unix milliseconds.</param>
    /// <param name="Status">The status of the command.</param>
    /// <param name="Reply">The command's reply, or the reason for its rejection.</param>
    private sealed record Result(UInt128 Key, UInt128 Alias, ulong Command, ulong Expiry, MachineStatus Status, byte[] Reply)
    {
        public bool HasAlias => Alias != UInt128.Zero;
    }
}
