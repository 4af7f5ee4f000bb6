using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol;

namespace Wetware.Client;

/// <summary>
/// Sends commands to one placement group (a shard), so that each takes effect exactly once. Each command carries the id of a command
/// session and a number, and the replicated state stores its reply under these. So a command whose outcome is unknown can be sent again,
/// through any node. Safe for concurrent use.
/// </summary>
/// <remarks>
/// A client sends a publish as number 7 of session 40. Leader 1 commits it at index 20, and crashes before it answers. The client sends the
/// same bytes to leader 2, which commits them at index 22. When a replica applies index 22, it recognizes number 7, publishes nothing, and
/// repeats the reply of index 20. Invariant: a command gets a new number only after a reply has refused it.
/// </remarks>
/// <typeparam name="TStatus">The status of a reply.</typeparam>
internal abstract class CommandSender<TStatus>
{
    /// <summary>
    /// How long a command is retried while nodes refuse it because a disk is full or has failed. In this time, a healthy node can take
    /// over.
    /// </summary>
    private static readonly TimeSpan s_refusedMax = TimeSpan.FromSeconds(1.5);

    /// <summary>
    /// How long the last attempt may outlast <see cref="OutageMax"/>. This is long enough for a running node to report why the command
    /// fails.
    /// </summary>
    private static readonly TimeSpan s_lastAnswerMax = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(50);

    private readonly ICommandTarget _target;
    private readonly GroupId _group;
    private readonly CommandSessions _sessions;

    /// <param name="target">Takes the commands to the leader.</param>
    /// <param name="group">The placement group, if the target needs one.</param>
    /// <param name="places">The number of replies that each command session keeps.</param>
    protected CommandSender(ICommandTarget target, GroupId group, int places) =>
        (_target, _group, _sessions) = (target, group, new CommandSessions(OpenSessionAsync, places));

    /// <summary>What the retry loop does next.</summary>
    private enum Step : byte
    {
        /// <summary>Takes a number in a command session, encodes the command with it, and sends it.</summary>
        Encode,

        /// <summary>Sends the same bytes again, so that the cluster can recognize a duplicate.</summary>
        Resend,
    }

    /// <summary>What the failed attempts of a command may have done. It decides which failure the caller gets.</summary>
    private enum Effect : byte
    {
        /// <summary>No attempt has taken effect. The caller can safely repeat the command.</summary>
        None,

        /// <summary>An attempt may have taken effect. Only resending the command with the same number can reveal the outcome.</summary>
        Unknown,

        /// <summary>The command is idempotent, so it does not matter whether an attempt has taken effect.</summary>
        Harmless,
    }

    /// <summary>How long a command is retried during an outage.</summary>
    public TimeSpan OutageMax { get; set; } = WetwareClientOptions.Default.OutageMax;

    /// <inheritdoc cref="ICommandTarget.LevelOf"/>
    public int Level => _target.LevelOf(_group);

    /// <inheritdoc cref="ICommandTarget.HasAlarm"/>
    public bool HasAlarm => _target.HasAlarm(_group);

    /// <summary>Whether a command can be sent without waiting for a session.</summary>
    public bool HasSession => _sessions.IsOpen;

    /// <summary>
    /// Whether a command that is sent now is sure to arrive after those in flight. That is not guaranteed while commands wait for the first
    /// session, or while the route to the leader changes.
    /// </summary>
    public bool KeepsOrder => HasSession && !_target.IsRerouting;

    /// <summary>Describes what a command waits for. The text is used in timeout messages.</summary>
    protected abstract string Awaited { get; }

    /// <summary>Sends a command until it is committed, or the deadline has passed. This is the retry loop of the write path.</summary>
    /// <param name="command">The command, which gets the reply.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    public async ValueTask<TStatus> SendAsync(PendingCommand<TStatus> command, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        CommandSessions.Place? place = null;
        Retry? retry = null;
        var step = Step.Encode;
        var bytes = ReadOnlyMemory<byte>.Empty;
        var attempts = default(Attempts);
        try
        {
            while (true)
            {
                if (step == Step.Encode)
                {
                    Invariant.Check(place is null);
                    place = command.IsIdempotent ? null : await _sessions.TakeAsync(cancellationToken).ConfigureAwait(false);
                    bytes = command.Encode(place?.Session.Id ?? 0, place?.Number ?? 0);
                    attempts = new Attempts(this, command.IsIdempotent);
                    step = Step.Resend;
                }

                Outcome outcome;
                using (var deadline = new Deadline(attempts.Left + s_lastAnswerMax, cancellationToken))
                {
                    try
                    {
                        // If this throws, the target may still be using the command and the buffer.
                        var attempt = _target.ProposeAsync(_group, bytes, command.ReplyBuffer, deadline.Token);
                        outcome = await attempt.WaitAsync(deadline.Token).ConfigureAwait(false);
                    }
                    catch (Exception failure)
                        when (RpcFailures.Mark(failure) || (deadline.IsOver && failure is OperationCanceledException or WetwareException))
                    {
                        throw attempts.Unanswered(cancellationToken);
                    }
                    catch (Exception failure) when (attempts.IsInDoubt && DeniesEffect(failure))
                    {
                        // This attempt had no effect, but an earlier one may have had.
                        throw new WetwareException(FailureReason.OutcomeUnknown, failure.Message, failure);
                    }
                }

                if (outcome.Kind != OutcomeKind.Committed)
                {
                    attempts.CountFailure(outcome);
                    // The pause has no jitter, which would let a later command overtake an earlier one.
                    await (retry ??= new(s_pause) { HasJitter = false }).DelayAsync(cancellationToken).ConfigureAwait(false);
                    continue;
                }

                var status = command.ReadReply(outcome.Reply);

                if (place is null || !IsSessionUnknown(status))
                {
                    return status;
                }

                // The cluster has closed the session, with its replies. If no earlier attempt can have taken effect, the command starts
                // again in a new session. Otherwise, it must fail: attempt 1 may have been applied at index 20 and the session closed at
                // 21, and under a new number the command would be applied twice.
                _sessions.Forget(place.Value.Session);
                if (attempts.IsInDoubt)
                {
                    throw attempts.Fail("the cluster has forgotten the session; whether the command took effect is not known");
                }

                place = null;
                step = Step.Encode;
            }
        }
        finally
        {
            Release(ref place);
        }
    }

    /// <summary>Opens a command session, and returns its id. A retry may open a second session; the unused one expires.</summary>
    protected abstract Task<ulong> OpenSessionAsync(ulong secret);

    protected abstract bool IsSessionUnknown(TStatus status);

    /// <summary>The failure of a command that had no effect, because nodes refuse commands until an operator acts.</summary>
    protected virtual WetwareException Refuse(in Outcome outcome) => outcome.ToRefusal();

    private static bool DeniesEffect(Exception failure) =>
        failure is ObjectDisposedException or WetwareException { Reason: not FailureReason.OutcomeUnknown };

    private void Release(ref CommandSessions.Place? place)
    {
        if (place is { } taken)
        {
            _sessions.Release(taken);
            place = null;
        }
    }

    /// <summary>
    /// Opens a session with a random secret. The id of the session contains a part of the secret, so that other clients cannot guess the
    /// id.
    /// </summary>
    private Task<ulong> OpenSessionAsync() => OpenSessionAsync(BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong))));

    /// <summary>Tracks the failed attempts of one command, and decides when to stop retrying.</summary>
    private struct Attempts(CommandSender<TStatus> sender, bool isIdempotent)
    {
        private readonly long _started = Stopwatch.GetTimestamp();
        private Effect _effect = isIdempotent ? Effect.Harmless : Effect.None;

        // When a node first refused the command; null if none has.
        private long? _refusedAt;

        /// <summary>Whether an attempt with an unknown outcome may have taken effect.</summary>
        public readonly bool IsInDoubt => _effect == Effect.Unknown;

        public readonly TimeSpan Left =>
            TimeSpan.FromMilliseconds(Math.Clamp((sender.OutageMax - Elapsed).TotalMilliseconds, 0, int.MaxValue));

        private readonly TimeSpan Elapsed => Stopwatch.GetElapsedTime(_started);

        /// <exception cref="WetwareException">There will be no further attempt.</exception>
        public void CountFailure(in Outcome outcome)
        {
            Invariant.Check(outcome.Kind != OutcomeKind.Committed);
            if (outcome.Kind == OutcomeKind.Unknown)
            {
                Doubt();
            }

            if (outcome.Kind == OutcomeKind.Refused)
            {
                var refusedAt = _refusedAt ??= Stopwatch.GetTimestamp();
                if (sender._target.IsRecovering ? Elapsed > sender.OutageMax : Stopwatch.GetElapsedTime(refusedAt) > s_refusedMax)
                {
                    var refusal = sender.Refuse(outcome);
                    var doubt = $"{outcome.Reason}; an earlier attempt may have taken effect";
                    throw IsInDoubt ? new WetwareException(FailureReason.OutcomeUnknown, doubt, refusal.InnerException) : refusal;
                }
            }

            if (Elapsed > sender.OutageMax)
            {
                throw Expire(outcome.Reason);
            }
        }

        /// <summary>The failure of an attempt that was not answered before its deadline or its cancellation.</summary>
        public Exception Unanswered(CancellationToken stop)
        {
            Doubt();
            return stop.IsCancellationRequested ? new OperationCanceledException(stop) : Expire("no node has answered");
        }

        public readonly WetwareException Expire(string reason) => Fail($"waited {Elapsed.TotalSeconds:0} s for {sender.Awaited}: {reason}");

        public readonly WetwareException Fail(string message) =>
            new(IsInDoubt ? FailureReason.OutcomeUnknown : FailureReason.Unavailable, message);

        /// <summary>Records an attempt whose outcome is unknown. The outcome then stays unknown, however later attempts fail.</summary>
        private void Doubt()
        {
            if (_effect == Effect.None)
            {
                _effect = Effect.Unknown;
            }
        }
    }
}
