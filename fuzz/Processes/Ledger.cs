using System.Globalization;
using Wetware.Core;

namespace Wetware.Fuzz.Processes;

/// <summary>
/// Compares the answers to clients with the content of the queues: no acknowledged message is lost, none is duplicated or leased after its
/// ack, and calls that failed without effect had none. Safe for concurrent use.
/// </summary>
internal sealed class Ledger
{
    private readonly Lock _gate = new();
    private readonly List<Message> _messages = [];

    /// <summary>The position after the last message of each publisher, which publishes one message at a time.</summary>
    private readonly Dictionary<int, ulong> _last = [];

    private enum Fate
    {
        /// <summary>It is unknown whether it took effect.</summary>
        Open,
        Happened,
        DidNot,
    }

    /// <summary>The number of messages whose publication was acknowledged.</summary>
    public int Published => Count(static message => message.Publication == Fate.Happened);

    /// <summary>The number of messages whose ack was acknowledged.</summary>
    public int Acked => Count(static message => message.Ack == Fate.Happened);

    /// <summary>The number of messages whose publication has an unknown outcome.</summary>
    public int InDoubt => Count(static message => message.Publication == Fate.Open);

    /// <summary>Records that a message will be published.</summary>
    /// <returns>Its number, which is also its content.</returns>
    public int Begin(int publisher)
    {
        lock (_gate)
        {
            _messages.Add(new Message(publisher));
            return _messages.Count - 1;
        }
    }

    /// <summary>Records the answer to the publish of a message.</summary>
    public void Answered(int number, Exception? failure, ulong offset)
    {
        lock (_gate)
        {
            var message = _messages[number];
            message.Publication = FateOf(failure);
            if (failure is null)
            {
                SetOffset(number, offset);
                var earlier = _last.GetValueOrDefault(message.Publisher);
                Require(earlier <= offset, $"message {number} of client {message.Publisher} stands before what it wrote earlier");
                _last[message.Publisher] = offset + 1;
            }
            else
            {
                Require(
                    message.Publication != Fate.DidNot || message.Offset is null,
                    $"message {number} was handed out, and its publication failed without effect: {failure.Message}"
                );
            }
        }
    }

    /// <summary>Records that a consumer received a message.</summary>
    public int Handed(ReadOnlySpan<byte> payload, ulong offset, uint attempts)
    {
        var number = int.Parse(payload, CultureInfo.InvariantCulture);
        lock (_gate)
        {
            SetOffset(number, offset);
            // A slow consumer may report an old lease after another consumer's ack. So only a later attempt than the acked one is an error.
            Require(
                _messages[number] is not { Ack: Fate.Happened } message || attempts <= message.AckedAttempts,
                $"message {number} is handed out again after its ack, as try {attempts}"
            );
            return number;
        }
    }

    /// <summary>Records the answer to an ack.</summary>
    /// <param name="number">The message.</param>
    /// <param name="attempts">The number of the delivery attempt whose lease was acked.</param>
    /// <param name="failure">Null for success.</param>
    /// <param name="isMoved">Whether the same transaction moved the message to the other queue.</param>
    public void Settled(int number, uint attempts, Exception? failure, bool isMoved)
    {
        lock (_gate)
        {
            var message = _messages[number];
            var fate = FateOf(failure);
            if (fate == Fate.Happened)
            {
                Require(message.Ack != Fate.Happened, $"message {number} was acked twice");
                (message.Ack, message.AckedAttempts, message.IsMoved) = (fate, attempts, isMoved);
            }
            else if (fate == Fate.Open)
            {
                message.HasDoubtfulAck = true;
            }
        }
    }

    /// <summary>Compares the recorded answers with the final content of the queues.</summary>
    /// <param name="left">The messages that are not acked.</param>
    /// <param name="moved">The messages in the other queue.</param>
    public void Check(IReadOnlyList<int> left, IReadOnlyList<int> moved)
    {
        var (waiting, done) = (Unique(left, "the queue"), Unique(moved, "the other queue"));
        for (var number = 0; number < _messages.Count; number++)
        {
            var (message, isLeft, isDone) = (_messages[number], waiting.Contains(number), done.Contains(number));
            Require(!isLeft || !isDone, $"message {number} is in both queues");
            Require(!isLeft || message.Ack != Fate.Happened, $"message {number} was acked and is still there");
            Require(
                message.Publication != Fate.DidNot || (!isLeft && !isDone),
                $"message {number} is there, and its publication failed without effect"
            );
            Require(
                message.Ack != Fate.Happened || message.IsMoved == isDone,
                $"message {number} was {(isDone ? "acked, and is in the other queue" : "moved, and is not where it was moved to")}"
            );
            var isAccounted = isLeft || isDone || message.Ack == Fate.Happened || message.HasDoubtfulAck;
            Require(
                isAccounted || message.Publication != Fate.Happened,
                $"message {number} of client {message.Publisher} was acknowledged and is lost"
            );
        }
    }

    private static Fate FateOf(Exception? failure) =>
        failure switch
        {
            null => Fate.Happened,
            WetwareException { Reason: not (FailureReason.OutcomeUnknown or FailureReason.Failed) } => Fate.DidNot,
            _ => Fate.Open,
        };

    private static HashSet<int> Unique(IReadOnlyList<int> numbers, string where)
    {
        var set = new HashSet<int>();
        foreach (var number in numbers)
        {
            Require(set.Add(number), $"message {number} is twice in {where}");
        }

        return set;
    }

    private static void Require(bool condition, string otherwise)
    {
        if (!condition)
        {
            throw new ProcessFailure(otherwise);
        }
    }

    private void SetOffset(int number, ulong offset)
    {
        var message = _messages[number];
        Require(message.Offset is null || message.Offset == offset, $"message {number} is there twice, at {message.Offset} and {offset}");
        Require(message.Publication != Fate.DidNot, $"message {number} is handed out, and its publication failed without effect");
        message.Offset = offset;
    }

    private int Count(Func<Message, bool> holds)
    {
        lock (_gate)
        {
            return _messages.Count(holds);
        }
    }

    private sealed class Message(int publisher)
    {
        public int Publisher => publisher;

        public Fate Publication { get; set; }

        /// <summary>Its position in the queue, if a client has learned it.</summary>
        public ulong? Offset { get; set; }

        public Fate Ack { get; set; }

        /// <summary>The number of the delivery attempt that was acked.</summary>
        public uint AckedAttempts { get; set; }

        /// <summary>Whether an ack was sent, but not answered.</summary>
        public bool HasDoubtfulAck { get; set; }

        public bool IsMoved { get; set; }
    }
}
