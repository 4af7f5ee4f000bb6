using System.Text;
using System.Text.Unicode;
using Wetware.Capnp;

namespace Wetware.Host.Migration.Format2;

/// <summary>
/// Applies the commands of format 2 as the release that wrote them did, but builds no replies. The current <c>QueueMachine</c> cannot do
/// that: it has other limits, so it would accept commands that were refused. The positions of fields are those of the struct <c>Command</c>
/// in that format's <c>queue.capnp</c>.
/// </summary>
internal sealed class OldQueueMachine(OldState state, OldSessions sessions)
{
    // The encoded sizes of a reply, of the start of its list, and of the list's elements without their payloads.
    private const int ReplyBytes = 48;
    private const int ListBytes = 8;
    private const int OutcomeBytes = 16;
    private const int MessageBytes = 32;

    private enum Kind : ushort
    {
        OpenSession = 1,
        CloseSession = 2,
        CreateQueue = 3,
        Transact = 4,
        Lease = 5,
    }

    public void Apply(ReadOnlyMemory<byte> command)
    {
        using var message = new MessageReader(new() { CountsRepeatedReads = true });
        if (command.Length > OldLimits.CommandBytesMax || !TryOpen(message, command, out var wire))
        {
            return;
        }

        var time = wire.GetUInt64(0);
        var id = wire.GetUInt64(1);
        var sequence = wire.GetUInt64(2);
        if (time > OldLimits.TimeMillisecondsMax)
        {
            return;
        }

        state.Advance(time);
        sessions.Expire(state.Clock);
        if (id == 0)
        {
            _ = Execute(wire, id);
        }
        else if (sequence > 0 && sessions.Use(id, state.Clock) is { } session && session.IsNew(sequence))
        {
            if (KindOf(wire) == Kind.CloseSession)
            {
                sessions.Close(id);
            }
            else
            {
                sessions.Keep(session, sequence, ReplyBytes + Execute(wire, id));
            }
        }
    }

    private static Kind KindOf(StructReader wire) => (Kind)wire.GetUInt16(12);

    private static StructListReader<StructReader> OperationsOf(StructReader wire) =>
        wire.GetPointer(0).Get<StructListReader<StructReader>>();

    /// <summary>
    /// Opens a command; false if its name or list is malformed. In format 2, such a command did not even advance the clock.
    /// </summary>
    private static bool TryOpen(MessageReader message, ReadOnlyMemory<byte> command, out StructReader wire)
    {
        wire = default;
        try
        {
            message.Open(command);
            wire = message.Root.GetStruct();
            _ = KindOf(wire) switch
            {
                Kind.CreateQueue => wire.GetPointer(0).GetText().Utf8.Length,
                Kind.Transact => OperationsOf(wire).Count,
                _ => 0,
            };
            return true;
        }
        catch (DecodeException)
        {
            return false;
        }
    }

    /// <returns>The encoded size in bytes of the list in the command's reply.</returns>
    private int Execute(StructReader wire, ulong session)
    {
        switch (KindOf(wire))
        {
            case Kind.OpenSession when session == 0:
                _ = sessions.Open(sessions.NextId++, state.Clock);
                return 0;
            case Kind.CreateQueue:
                CreateQueue(wire);
                return 0;
            case Kind.Transact:
                return Transact(OperationsOf(wire));
            case Kind.Lease:
                return Lease(state.Find(wire.GetUInt32(7)), wire.GetUInt32(8), wire.GetUInt32(9), wire.GetUInt32(10));
            default:
                return 0;
        }
    }

    private void CreateQueue(StructReader wire)
    {
        var bytes = wire.GetPointer(0).GetText().Utf8;
        var name = Encoding.UTF8.GetString(bytes);
        var isValid = bytes.Length is > 0 and <= OldLimits.NameBytesMax && Utf8.IsValid(bytes);
        if (isValid && state.Find(name) is null && state.Queues.Count < OldLimits.QueuesMax)
        {
            _ = state.AddQueue(name, new(wire.GetBool(208), wire.GetUInt64(4), wire.GetUInt32(7), wire.GetUInt64(5)));
        }
    }

    private int Transact(StructListReader<StructReader> wire)
    {
        if (wire.Count > OldLimits.OperationsMax)
        {
            return 0;
        }

        var operations = new List<OldOperation>(wire.Count);
        try
        {
            foreach (var operation in wire)
            {
                operations.Add(OldOperation.Read(operation));
            }
        }
        catch (DecodeException)
        {
            return 0;
        }

        return new OldTransaction(state).Execute(operations) ? ListBytes + (operations.Count * OutcomeBytes) : 0;
    }

    private int Lease(OldQueue? queue, uint count, uint visibility, uint bytesMax)
    {
        if (queue is null || visibility is 0 or > OldLimits.DelayMillisecondsMax || count > OldLimits.LeaseCountMax)
        {
            return 0;
        }

        var room = bytesMax is 0 or > OldLimits.LeaseBytesMax ? OldLimits.LeaseBytesMax : (int)bytesMax;
        var replyBytes = ListBytes;
        for (var i = 0; i < count && queue.Ready.TryPeek(out var message); i++)
        {
            room -= message.Payload.Length;
            if (i > 0 && room < 0)
            {
                break;
            }

            _ = queue.Ready.Dequeue();
            message.Order = 0;
            message.Lease++;
            message.Attempts++;
            state.Hold(message, visibility);
            replyBytes += MessageBytes + ((message.Payload.Length + 7) & ~7);
        }

        return replyBytes;
    }
}
