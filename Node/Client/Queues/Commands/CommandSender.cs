using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// Sends commands to one placement group, each with effect exactly once. A command contains a command session and a number. So a command
/// whose outcome is unknown can be sent again, through the same node or another one. Safe for concurrent use.
/// </summary>
internal sealed class CommandSender : IQueueCommands
{
    /// <summary>How long another node can take over from one that refuses commands, because its disk is full or has failed.</summary>
    private static readonly TimeSpan s_refusedMax = TimeSpan.FromSeconds(1.5);

    /// <summary>
    /// How long the last attempt may outlast <see cref="OutageMax"/>. A live node gives its reason in this time.
    /// </summary>
    private static readonly TimeSpan s_lastAnswerMax = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(50);

    private readonly ICommandTarget _target;
    private readonly GroupId _group;
    private readonly CommandSessions _sessions;
    private readonly CommandBatcher _messages;
    private readonly CommandBatcher _puts;
    private readonly QueueTelemetry _telemetry = new();

    /// <param name="target">Takes the commands to the leader.</param>
    /// <param name="group">The placement group.</param>
    /// <param name="allInFlight">Counts the batches of the client's senders; null if this is the only one.</param>
    public CommandSender(ICommandTarget target, GroupId group, StrongBox<int>? allInFlight = null)
    {
        (_target, _group) = (target, group);
        _sessions = new CommandSessions(OpenSessionAsync);
        _messages = new CommandBatcher(this, allInFlight ?? new());
        _puts = new CommandBatcher(this, new());
    }

    /// <summary>After this time, a command is not sent again.</summary>
    public TimeSpan OutageMax { get; init; } = WetwareClientOptions.Default.OutageMax;

    public async ValueTask<QueueReply> ExecuteAsync(QueueCommand command, CancellationToken cancellationToken = default)
    {
        var pending = PooledCommand.Of(command);
        await ExecuteAsync(pending, cancellationToken).ConfigureAwait(false);
        var reply = pending.CopyReply();
        pending.Return();
        _telemetry.Learn(command, reply);
        return reply;
    }

    /// <summary>Carries out a command, which then has its reply. It allocates nothing unless an attempt fails.</summary>
    public ValueTask<QueueStatus> ExecuteAsync(PooledCommand command, CancellationToken cancellationToken) =>
        QueueTelemetry.NameIfWatched(command) is { } name
            ? _telemetry.WatchAsync(name, command, this, cancellationToken)
            : SubmitAsync(command, cancellationToken);

    /// <summary>Sends a command, in a batch if it can share one. A recorded trace shows the way of a single message.</summary>
    public ValueTask<QueueStatus> SubmitAsync(PooledCommand command, CancellationToken cancellationToken) =>
        cancellationToken.IsCancellationRequested || !CommandBatcher.CanJoin(command) || Activity.Current is { Recorded: true }
            ? SendAsync(command, cancellationToken)
            : (CommandBatcher.IsPut(command) ? _puts : _messages).SendAsync(command, cancellationToken);

    /// <summary>Sends a command until it is committed, or the deadline has passed. This is the retry loop of the write path.</summary>
    /// <param name="command">The command, which gets the reply.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <param name="secret">For the command that opens a session, its random number; otherwise null.</param>
    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    public async ValueTask<QueueStatus> SendAsync(PooledCommand command, CancellationToken cancellationToken, ulong? secret = null)
    {
        cancellationToken.ThrowIfCancellationRequested();
        CommandSessions.Place? place = null;
        var (bytes, attempts) = (ReadOnlyMemory<byte>.Empty, default(Attempts));
        try
        {
            while (true)
            {
                if (bytes.IsEmpty)
                {
                    place = secret is null ? await _sessions.TakeAsync(cancellationToken).ConfigureAwait(false) : null;
                    bytes = command.Encode(place?.Session.Id ?? 0, place?.Number ?? secret.GetValueOrDefault());
                    attempts = new Attempts(OutageMax);
                }

                var outcome = await AttemptAsync(bytes, command.ReplyBuffer, attempts, cancellationToken).ConfigureAwait(false);
                if (outcome.Kind != OutcomeKind.Committed)
                {
                    attempts.CountFailure(outcome);
                    // Jitter would reorder commands.
                    await Task.Delay(s_pause, cancellationToken).ConfigureAwait(false);
                    continue;
                }

                command.ReadReply(outcome.Reply);
                if (command.Status != QueueStatus.SessionUnknown || place is null)
                {
                    return command.Status;
                }

                // The cluster closes sessions that were idle for long. A command that was sent once and rejected had no effect, and can be
                // sent again in a new session.
                _sessions.Forget(place.Value.Session);
                (place, bytes) = attempts.IsInDoubt
                    ? throw attempts.Fail("the cluster has forgotten the session; whether the command took effect is not known")
                    : (default(CommandSessions.Place?), ReadOnlyMemory<byte>.Empty);
            }
        }
        finally
        {
            if (place is { } taken)
            {
                _sessions.Release(taken);
            }
        }
    }

    /// <summary>Sends a command once. If it throws, the target may still be using the command and the buffer.</summary>
    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    private async ValueTask<Outcome> AttemptAsync(
        ReadOnlyMemory<byte> command,
        PooledBuffer reply,
        Attempts attempts,
        CancellationToken stop
    )
    {
        using var deadline = new Deadline(attempts.Left + s_lastAnswerMax, stop);
        try
        {
            return await _target.ProposeAsync(_group, command, reply, deadline.Token).WaitAsync(deadline.Token).ConfigureAwait(false);
        }
        catch (Exception failure) when (deadline.IsOver && failure is OperationCanceledException or WetwareException)
        {
            stop.ThrowIfCancellationRequested();
            attempts.IsInDoubt = true;
            throw attempts.Expire("no node has answered");
        }
        catch (WetwareException failure) when (attempts.IsInDoubt && failure.Reason != FailureReason.OutcomeUnknown)
        {
            // This attempt had no effect, but an earlier one may have had.
            throw new WetwareException(FailureReason.OutcomeUnknown, failure.Message, failure);
        }
    }

    private async Task<ulong> OpenSessionAsync()
    {
        // The number of the session contains a part of this one, so that other clients cannot guess it and use the session. If the outcome
        // is unknown, a session may be opened twice. The unused one expires.
        var secret = BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));
        var command = PooledCommand.Of(QueueCommand.OpenSession);
        await SendAsync(command, CancellationToken.None, secret).ConfigureAwait(false);
        var session = command.CopyReply().Session;
        command.Return();
        return session;
    }

    /// <summary>What the attempts of one command have shown, and when they end.</summary>
    private struct Attempts(TimeSpan outageMax)
    {
        private readonly long _started = Stopwatch.GetTimestamp();
        private long _refusedAt;

        /// <summary>Whether an attempt with an unknown outcome may have taken effect.</summary>
        public bool IsInDoubt { get; set; }

        public readonly TimeSpan Left => TimeSpan.FromMilliseconds(Math.Clamp((outageMax - Elapsed).TotalMilliseconds, 0, int.MaxValue));

        private readonly TimeSpan Elapsed => Stopwatch.GetElapsedTime(_started);

        /// <exception cref="WetwareException">There will be no further attempt.</exception>
        public void CountFailure(in Outcome outcome)
        {
            IsInDoubt |= outcome.Kind == OutcomeKind.Unknown;
            if (outcome.Kind == OutcomeKind.Refused)
            {
                _refusedAt = _refusedAt == 0 ? Stopwatch.GetTimestamp() : _refusedAt;
                if (Stopwatch.GetElapsedTime(_refusedAt) > s_refusedMax)
                {
                    var reason = IsInDoubt ? FailureReason.OutcomeUnknown : FailureReason.Storage;
                    throw new WetwareException(reason, outcome.Reason, new StorageException(outcome.Reason));
                }
            }

            if (Elapsed > outageMax)
            {
                throw Expire(outcome.Reason);
            }
        }

        public readonly WetwareException Expire(string reason) =>
            Fail($"waited {Elapsed.TotalSeconds:0} s for a quorum to take the command: {reason}");

        public readonly WetwareException Fail(string message) =>
            new(IsInDoubt ? FailureReason.OutcomeUnknown : FailureReason.Unavailable, message);
    }
}
