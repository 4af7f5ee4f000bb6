using Wetware.Client;
using Wetware.Core;
using Wetware.Fuzz.EndToEnd.Trials.Stubs;
using Wetware.Protocol;
using static Wetware.Fuzz.EndToEnd.Trials.Stubs.Numbered;
using static Wetware.Fuzz.EndToEnd.Trials.Stubs.Trial;

namespace Wetware.Fuzz.EndToEnd.Trials.Clients;

/// <summary>A command takes effect at most once, and its error says correctly whether it may have taken effect.</summary>
internal static class SenderTrials
{
    private const double OutageSeconds = 2;

    private enum Reply : byte
    {
        Done,
        SessionUnknown,
        Dropped,
        Unknown,
        Refused,
        Silence,
        Denied,
        Disposed,
        Bug,
    }

    /// <summary>Checks retries against a stub that gives a scripted list of replies, and then keeps repeating the last reply.</summary>
    public static async Task CommandRetriesAsync(Trial trial)
    {
        foreach (
            var (first, last) in new[] { Reply.Dropped, Reply.Unknown }.SelectMany(static _ => Enum.GetValues<Reply>(), ValueTuple.Create)
        )
        {
            await SendAsync([first, .. trial.Some([Reply.Dropped, Reply.Dropped]), last], isIdempotent: false, isRecovering: false);
        }

        await SendAsync([Reply.Unknown, Reply.SessionUnknown], isIdempotent: true, isRecovering: false);
        await SendAsync([Reply.Unknown, Reply.Silence], isIdempotent: true, isRecovering: false);
        await SendAsync([Reply.Refused], isIdempotent: trial.Chance(), isRecovering: true);
        var target = new Target([Reply.Silence]);
        await Expect.ThrowsAsync<OperationCanceledException>(new Sender(target).SendAsync(new Command(true), new(canceled: true)).AsTask());
        Expect.Equal(0, target.Sent.Count);
        await CancelsAsync(stop => new Sender(target).SendAsync(new Command(false), stop).AsTask());
    }

    /// <summary>
    /// No two commands have the same number in a command session (the state by which the cluster recognizes retries), and a client opens at
    /// most 64 such sessions.
    /// </summary>
    public static async Task CommandNumbersAsync(Trial trial)
    {
        var places = trial.Between(1, 2);
        var opened = 0UL;
        var sessions = new CommandSessions(OpenAsync, places);
        await TakesAsync(
            0,
            Expect.FailsAsync(
                FailureReason.Unavailable,
                new CommandSessions(static () => throw new WetwareException(FailureReason.Unavailable, ""), 1).TakeAsync(default).AsTask()
            )
        );
        var taken = new List<CommandSessions.Place>();
        while (taken.Count < 64 * places)
        {
            taken.AddRange(
                await Task.WhenAll(Enumerable.Range(0, places).Select(_ => sessions.TakeAsync(default).AsTask())).WaitAsync(Seconds(1))
            );
        }

        Expect.That(taken.Distinct().Count() == taken.Count && !sessions.IsOpen);
        var waiting = sessions.TakeAsync(default).AsTask();
        await PassAsync();
        sessions.Release(taken[0]);
        await GivesAsync(taken[0] with { Number = taken[0].Number + 16 }, 0, waiting);
        Expect.That(sessions.IsOpen && opened == 64);
        sessions.Release(taken[^1]);
        sessions.Forget(taken[^1].Session);
        for (var place = 0; place < places; place++)
        {
            Expect.Equal(65UL, (await sessions.TakeAsync(default).AsTask().WaitAsync(Seconds(1))).Session.Id);
        }

        sessions.Forget(taken[^1].Session);
        await CancelsAsync(stop => sessions.TakeAsync(stop).AsTask());

        async Task<ulong> OpenAsync()
        {
            await PassAsync(0.005);
            return ++opened;
        }
    }

    private static async Task SendAsync(Reply[] replies, bool isIdempotent, bool isRecovering)
    {
        var last = replies[^1];
        var target = new Target(last == Reply.SessionUnknown ? [.. replies, Reply.Done] : replies) { IsRecovering = isRecovering };
        var sender = new Sender(target) { OutageMax = Seconds(OutageSeconds) };
        var isInDoubt = !isIdempotent && replies.Any(static one => one is Reply.Unknown or Reply.Silence);
        var pauses = 0.05 * (replies.Length - 1);
        var failure = Expect.FailureOfAsync(sender.SendAsync(new Command(isIdempotent), default).AsTask());
        await TakesAsync(
            last switch
            {
                Reply.Refused when !isRecovering => pauses + 1.5,
                Reply.Dropped or Reply.Unknown or Reply.Refused => OutageSeconds,
                Reply.Silence => OutageSeconds + 1,
                _ => pauses,
            },
            failure,
            slack: 0.07
        );
        Expect.Equal(
            last switch
            {
                Reply.Done => null,
                Reply.Bug => typeof(FormatException),
                _ when isInDoubt => FailureReason.OutcomeUnknown,
                Reply.SessionUnknown => null,
                Reply.Disposed => typeof(ObjectDisposedException),
                Reply.Refused => FailureReason.Storage,
                Reply.Denied => FailureReason.Denied,
                _ => FailureReason.Unavailable,
            },
            await failure is WetwareException known ? known.Reason : (object?)(await failure)?.GetType()
        );
        Expect.InOrder(
            isIdempotent ? [0]
                : last == Reply.SessionUnknown && !isInDoubt ? [1, 2]
                : [1],
            target.Sent.Distinct()
        );
        Expect.Equal(!isIdempotent, sender.HasSession);
    }

    private sealed class Target(Reply[] replies) : ICommandTarget
    {
        /// <summary>The id of the command session in each attempt that has arrived; 0 for none.</summary>
        public List<int> Sent { get; } = [];

        public bool IsRecovering { get; init; }

        public ValueTask<Outcome> ProposeAsync(
            GroupId group,
            ReadOnlyMemory<byte> command,
            PooledBuffer reply,
            CancellationToken cancellationToken
        )
        {
            Sent.Add(command.Span[0]);
            Expect.That(Sent.Count < 50);
            return replies[Math.Min(Sent.Count, replies.Length) - 1] switch
            {
                Reply.Dropped => new(Outcome.Dropped("")),
                Reply.Unknown => new(Outcome.Unknown("")),
                Reply.Refused => new(Outcome.Refused("")),
                Reply.Silence => new(new TaskCompletionSource<Outcome>().Task),
                Reply.Denied => throw new WetwareException(FailureReason.Denied, ""),
                Reply.Disposed => throw new ObjectDisposedException(""),
                Reply.Bug => throw new FormatException(),
                var status => new(Outcome.Committed(default, new[] { (byte)status })),
            };
        }
    }

    private sealed class Sender(Target target) : CommandSender<Reply>(target, Placed, places: 2)
    {
        private ulong _sessions;

        protected override string Awaited => "a stub";

        protected override Task<ulong> OpenSessionAsync(ulong secret) => Task.FromResult(++_sessions);

        protected override bool IsSessionUnknown(Reply status) => status == Reply.SessionUnknown;
    }

    private sealed class Command(bool isIdempotent) : PendingCommand<Reply>
    {
        public override bool IsIdempotent => isIdempotent;

        public override ReadOnlyMemory<byte> Encode(ulong session, ulong number) => new[] { (byte)session };

        public override Reply ReadReply(ReadOnlyMemory<byte> reply) => (Reply)reply.Span[0];
    }
}
