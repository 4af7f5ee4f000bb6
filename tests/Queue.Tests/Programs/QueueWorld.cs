using System.Collections.Immutable;
using System.Globalization;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Queue.Tests.Programs;

/// <summary>The state of a program for the queue: the model, the clients' knowledge from replies, and the last command.</summary>
internal sealed record QueueWorld(Model Model)
{
    public ulong Now { get; init; } = 1_000;

    /// <summary>All leases that were ever granted, whether they are still valid or not.</summary>
    public ImmutableList<(QueueId Queue, LeaseToken Token)> Leases { get; private init; } = [];

    public ImmutableList<ulong> Sessions { get; private init; } = [];

    /// <summary>The commands that were sent in sessions.</summary>
    public ImmutableList<Sent> Sent { get; private init; } = [];

    public bool IsCaptured { get; init; }

    /// <summary>The last command; null if the last step was not a command.</summary>
    public Sent? Last { get; init; }

    /// <summary>The model's reply to the last command.</summary>
    public QueueReply Reply { get; private init; } = new();

    /// <summary>Sends a new command in the session with this number, counted from 1; 0 for no session.</summary>
    public QueueWorld Send(QueueCommand command, int session)
    {
        var id = session == 0 ? 0 : Sessions[session - 1];
        var sent = new Sent(command, Now, id, id == 0 ? 0 : 1 + (ulong)Sent.Count(earlier => earlier.Session == id));
        return (id == 0 ? this : this with { Sent = Sent.Add(sent) }).Send(sent);
    }

    /// <summary>Sends an existing command, possibly again.</summary>
    public QueueWorld Send(Sent sent)
    {
        var model = Model.Copy();
        var reply = model.Apply(sent.Command, sent.Time, sent.Session, sent.Sequence);
        return this with
        {
            Model = model,
            Last = sent,
            Reply = reply,
            Leases = Leases.AddRange(reply.Messages.Select(message => (sent.Command.Queue, message.Token))),
            Sessions = reply.Session == 0 ? Sessions : Sessions.Add(reply.Session),
        };
    }

    public override string ToString() => Last is null ? "" : "-> " + Text(Reply);

    /// <summary>The full content of a reply as text.</summary>
    public static string Text(QueueReply reply)
    {
        string[] parts =
        [
            reply.Status == QueueStatus.Ok ? "Ok" : $"{reply.Status} (operation {reply.Failed})",
            $"at {reply.Clock}",
            reply.NeedsIdleConsumer ? "only for an idle consumer" : "",
            reply.Session == 0 ? "" : $"session {reply.Session}",
            reply.Queue == QueueId.None ? "" : $"queue {reply.Queue}",
            reply.Purged == 0 ? "" : $"purged {reply.Purged}",
            string.Join(", ", reply.Outcomes.Select(result => $"{result.Outcome} {result.Offset}")),
            string.Join(", ", reply.Messages.Select(Text)),
        ];
        return string.Join(' ', parts.Where(part => part.Length > 0));
    }

    private static string Text(LeasedMessage message) =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"message {message.Token.Offset} lease {message.Token.Lease} attempt {message.Attempts} until {message.Deadline} "
                + $"({message.Payload.Length} bytes {Crc32C.Of(message.Payload.Span):x8}) "
                + $"priority {message.Priority} with {message.Headers.Length} bytes of headers{(message.IsAlone ? " alone" : "")}"
                + $"{(message.AckCanWait ? ", whose ack can wait" : "")}{(message.IsLimited ? ", limited" : "")}"
                + $"{(message.Follows ? ", in a run" : "")}"
        );
}
