using System.Buffers.Binary;
using System.Text;
using Wetware.Host.Consensus.Membership;
using Wetware.Protocol.Queues;
using Wetware.Raft.Log;

namespace Wetware.Host.Migration.Format2;

/// <summary>
/// Reads a snapshot of format 2: members, queues and sessions. The <c>SnapshotReader</c> verifies each chunk that it returns.
/// </summary>
internal sealed class OldSnapshot(SnapshotReader file)
{
    private readonly byte[] _field = new byte[16];
    private long _position;

    /// <summary>Fills an empty state and its sessions.</summary>
    /// <returns>The members.</returns>
    /// <exception cref="LogException">The snapshot is damaged.</exception>
    public List<MemberInfo> Load(OldState state, OldSessions sessions)
    {
        var members = new List<MemberInfo>();
        for (var end = sizeof(uint) + (long)UInt32(); _position < end; )
        {
            members.Add(MemberInfo.Decode(Bytes()) ?? throw new LogFormatException("the snapshot contains an invalid member"));
        }

        if (!Field(4).SequenceEqual("WWQ1"u8))
        {
            throw new LogFormatException("the snapshot contains no queues of format 2");
        }

        _ = UInt64(); // The index of the last command.
        state.Advance(UInt64());
        for (var count = UInt32(); count > 0; count--)
        {
            LoadQueue(state);
        }

        sessions.NextId = UInt64();
        for (var count = UInt32(); count > 0; count--)
        {
            LoadSession(sessions);
        }

        return members;
    }

    private void LoadQueue(OldState state)
    {
        var name = Encoding.UTF8.GetString(Bytes());
        var dedupe = Field(1)[0] != 0;
        var attemptsMax = UInt32();
        var queue = state.AddQueue(name, new(dedupe, UInt64(), attemptsMax, UInt64()));
        (queue.NextOffset, queue.NextOrder, queue.Acked, queue.Dropped) = (UInt64(), UInt64(), UInt64(), UInt64());
        (queue.Duplicates, queue.Refused, queue.Expired, queue.Nacked) = (UInt64(), UInt64(), UInt64(), UInt64());
        for (var count = UInt32(); count > 0; count--)
        {
            queue.Keys.Add(BinaryPrimitives.ReadUInt128LittleEndian(Field(16)));
        }

        for (var count = UInt32(); count > 0; count--)
        {
            var offset = UInt64();
            var current = (MessageState)Field(1)[0];
            var order = UInt64();
            var at = UInt64();
            var lease = UInt32();
            var attempts = UInt32();
            state.Add(
                new OldMessage(queue, offset, Bytes())
                {
                    State = current,
                    Order = order,
                    At = at,
                    Lease = lease,
                    Attempts = attempts,
                }
            );
        }

        foreach (var message in queue.Messages.Values.Where(static one => one.Order > 0).OrderBy(static one => one.Order))
        {
            queue.Ready.Enqueue(message);
        }
    }

    private void LoadSession(OldSessions sessions)
    {
        var session = sessions.Open(UInt64(), UInt64());
        for (var place = 0; place < OldLimits.SessionWindow; place++)
        {
            if ((UInt64(), Bytes().Length) is (> 0 and var sequence, var replyBytes))
            {
                sessions.Keep(session, sequence, replyBytes);
            }
        }
    }

    private uint UInt32() => BinaryPrimitives.ReadUInt32LittleEndian(Field(sizeof(uint)));

    private ulong UInt64() => BinaryPrimitives.ReadUInt64LittleEndian(Field(sizeof(ulong)));

    private Span<byte> Field(int length)
    {
        file.Read(Take(length), _field.AsSpan(0, length));
        return _field.AsSpan(0, length);
    }

    private byte[] Bytes()
    {
        var length = UInt32();
        var start = Take(length);
        var bytes = new byte[length];
        file.Read(start, bytes);
        return bytes;
    }

    /// <summary>Moves past some bytes, and returns where they start.</summary>
    private long Take(long length) =>
        (_position += length) <= file.Reference.Bytes ? _position - length : throw new LogFormatException("the snapshot is truncated");
}
