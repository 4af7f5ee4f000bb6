namespace Wetware.Fuzz.EndToEnd.Drills.QueueLives;

/// <summary>
/// The manual's rules for one queue: which use is refused with which words, who must get each accepted message, and in what order. It uses
/// nothing of the product.
/// </summary>
internal sealed class Oracle
{
    /// <summary>The receiver that stands for the queue itself: any of its handlers, or else its stored messages.</summary>
    public const string Source = "orders";

    public const int AttemptsMax = 2;

    private readonly Dictionary<int, Message> _accepted = [];
    private readonly List<(string Receiver, int Number)> _received = [];

    /// <summary>The subscribers that the messages which are published right now may reach or miss, because they are just beginning.</summary>
    private string[] _beginning = [];

    public HashSet<string> Consumers { get; } = [];

    public List<string> Subscribers { get; } = [];

    public bool HasReader { get; set; }

    public bool HasRetention { get; set; }

    public bool IsLog { get; set; }

    /// <summary>Whether a restore has made consumers repeat messages.</summary>
    public bool AllowsRepeats { get; set; }

    /// <summary>The words that refuse a reader, a retention or a consumer; null if the queue accepts them.</summary>
    public string? RefusalBySubscribers => Subscribers.Count > 0 ? "subscribers" : null;

    public string? RefusalOfConsumer => IsLog ? "is a log" : RefusalBySubscribers;

    public string? RefusalOfLog => RefusalBySubscribers ?? (Consumers.Count > 0 ? "cannot be a log" : null);

    public string? RefusalOfSubscribers(string application) =>
        Subscribers.Count > 0 ? null
        : IsLog ? "entries of that log"
        : HasReader ? "the queue's readers"
        : HasRetention ? "by a retention"
        : Consumers.Any(other => other != application) ? "ww queue release orders"
        : null;

    public void BeginSubscribing(string[] names) => _beginning = [.. names.Except(Subscribers)];

    /// <summary>The first subscribers all get whatever no handler has had.</summary>
    public void EndSubscribing()
    {
        if (Subscribers.Count == 0)
        {
            Consumers.Clear();
            foreach (var message in _accepted.Values.Where(static message => message is { Owed: [], Heirs: null }))
            {
                message.Heirs = _beginning;
            }
        }

        Subscribers.AddRange(_beginning);
        _beginning = [];
    }

    public void Accept(int number, int? group, bool isPoison, bool isDue = true) =>
        _accepted[number] = new(group, isPoison, [.. Subscribers], Subscribers.Count > 0 ? _beginning : []) { IsDue = isDue };

    public void Receive(string receiver, int number) => _received.Add((receiver, number));

    /// <summary>Whether a receiver has had all messages that it is owed by now.</summary>
    public bool IsServed(string receiver) =>
        _accepted.Where(one => one.Value.IsDue && one.Value.Owed.Contains(receiver)).All(one => _received.Contains((receiver, one.Key)));

    /// <param name="stored">The messages that the queues still have, each queue's in their order.</param>
    public void Check(IEnumerable<(string Receiver, int Number)> stored)
    {
        List<(string Receiver, int Number)> all = [.. _received, .. stored];
        var receivers = all.ToLookup(static one => one.Number, static one => one.Receiver);
        Expect.Same([], receivers.Select(static one => one.Key).Except(_accepted.Keys), "the messages that arrived but were refused");
        foreach (var (number, message) in _accepted)
        {
            var got = receivers[number].Distinct().Except(message.Optional).ToArray();
            var owed =
                message.Owed.Length > 0 ? message.Owed
                : message.Heirs is null || got.Contains(Source) ? [Source]
                : message.Heirs;
            Expect.Same(owed, got, $"the receivers of message {number}");
            var most = _received.Where(one => one.Number == number).CountBy(static one => one.Receiver).Select(static one => one.Value);
            Violation.Unless(
                AllowsRepeats || most.All(calls => calls <= (message.IsPoison ? AttemptsMax : 1)),
                $"message {number} was delivered {string.Join(", ", most)} times"
            );
        }

        foreach (var line in all.Distinct().GroupBy(one => (one.Receiver, _accepted[one.Number].Group), static one => one.Number))
        {
            if (line.Key.Group is not null)
            {
                Expect.InOrder(line.Order(), line, $"the order of group {line.Key.Group} at {line.Key.Receiver}");
            }
        }
    }

    /// <param name="Group">Its message group; null for none.</param>
    /// <param name="IsPoison">Whether every handler fails on it.</param>
    /// <param name="Owed">The subscribers at its publish.</param>
    /// <param name="Optional">Those that were beginning then.</param>
    private sealed record Message(int? Group, bool IsPoison, string[] Owed, string[] Optional)
    {
        public bool IsDue { get; init; }

        /// <summary>The first subscribers after its publish, if it had none then.</summary>
        public string[]? Heirs { get; set; }
    }
}
