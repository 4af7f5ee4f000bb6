using System.Buffers;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Threading.Channels;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// Sends commands to the replicated queues, each with effect exactly once. A command contains a command session and a number. So a command
/// whose outcome is unknown can be sent again, through the same node or another one. The machine keeps <see
/// cref="QueueLimits.SessionWindow"/> replies per command session, so many concurrent callers need several sessions. Safe for concurrent
/// use.
/// </summary>
/// <param name="propose">Replicates a command.</param>
/// <param name="time">The clock for waits.</param>
internal sealed class CommandSender(Func<ReadOnlyMemory<byte>, CancellationToken, Task<Outcome>> propose, TimeProvider time)
    : IQueueCommands
{
    /// <summary>The number of concurrent commands. Further callers wait.</summary>
    public const int WindowMax = 1_024;

    private const int SessionsMax = WindowMax / QueueLimits.SessionWindow;

    /// <summary>How long another node can take over from one that refuses commands, because its disk is full or has failed.</summary>
    private static readonly TimeSpan s_refusedMax = TimeSpan.FromSeconds(1.5);

    /// <summary>
    /// How long the last attempt may outlast <see cref="OutageMax"/>. A live node gives its reason in this time.
    /// </summary>
    private static readonly TimeSpan s_lastAnswerMax = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(50);
    private readonly Lock _gate = new();
    private readonly QueueTelemetry _telemetry = new();
    private readonly Channel<Place> _free = Channel.CreateUnbounded<Place>();
    private Func<QueueCommand, CancellationToken, ValueTask<QueueReply>>? _carryOut;
    private Func<QueueCommand, CancellationToken, ValueTask<QueueReply>>? _put;
    private Task _opening = Task.CompletedTask;
    private int _sessions;

    /// <summary>After this time, a command is not sent again.</summary>
    public TimeSpan OutageMax { get; init; } = WetwareClientOptions.Default.OutageMax;

    /// <inheritdoc cref="CommandJoiner.AllInProgress"/>
    public StrongBox<int> AllInProgress { get; init; } = new();

    public ValueTask<QueueReply> ExecuteAsync(QueueCommand command, CancellationToken cancellationToken = default) =>
        _telemetry.WatchAsync(
            command,
            CommandJoiner.IsPut(command)
                ? _put ??= new CommandJoiner(CarryOutAsync).ExecuteAsync
                : _carryOut ??= new CommandJoiner(CarryOutAsync) { AllInProgress = AllInProgress }.ExecuteAsync,
            cancellationToken
        );

    private async ValueTask<QueueReply> CarryOutAsync(QueueCommand command, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        while (true)
        {
            var place = await TakeAsync(cancellationToken).ConfigureAwait(false);
            Sent sent;
            try
            {
                sent = await SendAsync(command, place.Session.Id, place.Number, cancellationToken).ConfigureAwait(false);
            }
            finally
            {
                _free.Writer.TryWrite(place with { Number = place.Number + QueueLimits.SessionWindow });
            }

            if (sent.Reply.Status != QueueStatus.SessionUnknown)
            {
                return sent.Reply;
            }

            // The cluster closes sessions that were idle for long. A command that was sent once and rejected had no effect, and can be sent
            // again in a new session.
            Forget(place.Session);
            if (sent.IsInDoubt)
            {
                throw new WetwareException(
                    FailureReason.OutcomeUnknown,
                    "the cluster has forgotten the session; whether the command took effect is not known"
                );
            }
        }
    }

    /// <summary>Takes a number that no command in progress uses. Opens another session if there is none.</summary>
    private async ValueTask<Place> TakeAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            while (_free.Reader.TryRead(out var place))
            {
                if (!place.Session.IsForgotten)
                {
                    return place;
                }
            }

            // Without a quorum, no session can be opened. The caller receives the error.
            var free = _free.Reader.WaitToReadAsync(cancellationToken).AsTask();
            var first = await Task.WhenAny(free, OpenMore(free)).ConfigureAwait(false);
            await first.ConfigureAwait(false);
        }
    }

    private void Forget(Opened session)
    {
        lock (_gate)
        {
            _sessions -= session.IsForgotten ? 0 : 1;
            session.IsForgotten = true;
        }
    }

    /// <summary>Opens one session at a time. If there are enough, it only waits for <paramref name="free"/>.</summary>
    private Task OpenMore(Task free)
    {
        lock (_gate)
        {
            if (_opening.IsCompleted)
            {
                if (_sessions == SessionsMax)
                {
                    return free;
                }

                _opening = OpenAsync();
            }

            return _opening;
        }
    }

    private async Task OpenAsync()
    {
        // If the outcome is unknown, a session may be opened twice. The unused one expires.
        await Task.Yield();
        // The number of the session contains a part of this one, so that other clients cannot guess it and use the session.
        var secret = BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));
        var sent = await SendAsync(QueueCommand.OpenSession, 0, secret, CancellationToken.None).ConfigureAwait(false);
        var opened = new Opened(sent.Reply.Session);
        lock (_gate)
        {
            _sessions++;
        }

        for (var number = 1UL; number <= QueueLimits.SessionWindow; number++)
        {
            _free.Writer.TryWrite(new Place(opened, number));
        }
    }

    private async Task<Sent> SendAsync(QueueCommand command, ulong session, ulong number, CancellationToken cancellationToken)
    {
        var bytes = new ArrayBufferWriter<byte>();
        QueueCodec.Encode(command, session, number, bytes);
        PeerText.Require("a command", bytes.WrittenCount, ExceededLimit.Of(QueueLimits.CommandBytesMax));
        var started = time.GetTimestamp();
        var (isInDoubt, refused) = (false, 0L);
        while (true)
        {
            Outcome outcome;
            try
            {
                outcome = await AttemptAsync(bytes.WrittenMemory, started, cancellationToken).ConfigureAwait(false);
            }
            catch (WetwareException failure) when (isInDoubt && failure.Reason != FailureReason.OutcomeUnknown)
            {
                // This attempt had no effect, but an earlier one may have had.
                throw new WetwareException(FailureReason.OutcomeUnknown, failure.Message, failure);
            }

            if (outcome.Kind == OutcomeKind.Committed)
            {
                return new Sent(QueueCodec.DecodeReply(outcome.Reply), isInDoubt);
            }

            isInDoubt |= outcome.Kind == OutcomeKind.Unknown;
            if (outcome.Kind == OutcomeKind.Refused)
            {
                refused = refused == 0 ? time.GetTimestamp() : refused;
                if (time.GetElapsedTime(refused) > s_refusedMax)
                {
                    throw new WetwareException(
                        isInDoubt ? FailureReason.OutcomeUnknown : FailureReason.Storage,
                        outcome.Reason,
                        new StorageException(outcome.Reason)
                    );
                }
            }

            // Jitter would reorder commands.
            var retry = new Retry(s_pause, time)
            {
                Started = started,
                Timeout = OutageMax,
                HasJitter = false,
            };
            if (retry.HasExpired)
            {
                throw new WetwareException(
                    isInDoubt ? FailureReason.OutcomeUnknown : FailureReason.Unavailable,
                    $"waited {retry.Elapsed.TotalSeconds:0} s for a quorum to take the command: {outcome.Reason}"
                );
            }

            await retry.DelayAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    private async ValueTask<Outcome> AttemptAsync(ReadOnlyMemory<byte> command, long started, CancellationToken cancellationToken)
    {
        var left = (OutageMax - time.GetElapsedTime(started)).TotalMilliseconds;
        var patience = TimeSpan.FromMilliseconds(Math.Clamp(left, 0, int.MaxValue)) + s_lastAnswerMax;
        try
        {
            return await propose(command, cancellationToken).WaitAsync(patience, time, CancellationToken.None).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            return Outcome.Unknown("no node has answered");
        }
    }

    /// <summary>A session of the queue machine. It may have expired there.</summary>
    private sealed class Opened(ulong id)
    {
        public ulong Id => id;

        public bool IsForgotten { get; set; }
    }

    /// <summary>A place in the machine's window, and the number of its next command. One command at a time uses a place.</summary>
    private readonly record struct Place(Opened Session, ulong Number);

    /// <summary>The machine's reply to a command.</summary>
    /// <param name="Reply">The answer.</param>
    /// <param name="IsInDoubt">Whether an earlier attempt with an unknown outcome may have taken effect.</param>
    private readonly record struct Sent(QueueReply Reply, bool IsInDoubt);
}
