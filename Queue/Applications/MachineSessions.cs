using Wetware.Protocol.Queues;
using Wetware.Queue.Sessions;

namespace Wetware.Queue.Applications;

/// <summary>
/// Saves and loads the command sessions in a state machine's snapshot. A session stores a client's recent replies, so that a retried
/// command is not applied twice.
/// </summary>
internal static class MachineSessions
{
    public static void Save(SessionTable sessions, BinaryWriter output)
    {
        output.Write(sessions.NextId);
        output.Write(sessions.Count);
        foreach (var session in sessions.All)
        {
            output.Write(session.Id);
            output.Write(session.LastUsed);
            output.Write(session.Account);
            for (var place = 0; place < QueueLimits.SessionWindow; place++)
            {
                var reply = sessions.Reply(session, place);
                output.Write(session.Sequences[place]);
                output.Write(reply.Length);
                output.Write(reply);
            }
        }
    }

    public static void Load(SessionTable sessions, BinaryReader input)
    {
        sessions.RestoreNextId(input.ReadUInt64());
        for (var left = input.ReadInt32(); left > 0; left--)
        {
            var session = sessions.Restore(input.ReadUInt64(), input.ReadUInt64(), input.ReadUInt32());
            for (var place = 0; place < QueueLimits.SessionWindow; place++)
            {
                var number = input.ReadUInt64();
                var reply = input.ReadBytes(Math.Min(input.ReadInt32(), (int)QueueLimits.SessionBytesTotalMax));
                if (number != 0)
                {
                    sessions.Keep(session, number, reply);
                }
            }
        }
    }
}
