using System.Text;
using Wetware.Core;
using Wetware.Core.Text;
using Wetware.Core.Threading;
using Wetware.Protocol;
using Wetware.Protocol.Machines;
using Outcome = Wetware.Protocol.Outcome;

namespace Wetware.Client;

/// <summary>Sends requests to one machine until they are answered, through the same node or another one. Safe for concurrent use.</summary>
internal sealed class MachineCalls(ISessionSource source, string name)
{
    /// <summary>How long other replicas are tried after one has refused, because it has stopped or its disk is full.</summary>
    private static readonly TimeSpan s_refusedMax = TimeSpan.FromSeconds(1.5);

    /// <summary>How long the last attempt may outlast the deadline. A live node gives its reason in this time.</summary>
    private static readonly TimeSpan s_lastAnswerMax = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(50);

    /// <summary>Sends a request that can be repeated. After a failure, an attempt may still read its bytes.</summary>
    /// <returns>The reply, which has at least its status, and whether an earlier attempt may have taken effect.</returns>
    /// <exception cref="WetwareException">A node refused it, or none answered in time.</exception>
    public async Task<(ReadOnlyMemory<byte> Reply, bool IsInDoubt)> SendAsync(
        ReadOnlyMemory<byte> request,
        bool isStale,
        CancellationToken stop
    )
    {
        var retry = new Retry(s_pause) { Timeout = source.OutageMax };
        var (changes, unanswered, refusedAt) = (MachineRequest.Read(request.Span).Kind == MachineRequestKind.Execute, 0, TimeSpan.MaxValue);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter((int)Math.Min(int.MaxValue, source.OutageMax.TotalMilliseconds + s_lastAnswerMax.TotalMilliseconds));
        var token = limit.Token;
        while (true)
        {
            Outcome outcome;
            try
            {
                outcome = await source.AskAsync(AttemptAsync, token).ConfigureAwait(false);
            }
            catch (Exception failure) when (failure is WetwareException or OperationCanceledException && token.IsCancellationRequested)
            {
                stop.ThrowIfCancellationRequested();
                throw Fail(
                    FailureReason.Unavailable,
                    $"waited {retry.Elapsed.TotalSeconds:0} s for machine '{name}': no node has answered"
                );
            }
            catch (WetwareException failure) when (changes && unanswered > 0)
            {
                throw new WetwareException(FailureReason.OutcomeUnknown, failure.Message, failure);
            }

            if (outcome is { Kind: OutcomeKind.Committed, Reply.IsEmpty: false })
            {
                return (outcome.Reply, unanswered > 0);
            }

            refusedAt = outcome.Kind == OutcomeKind.Refused && refusedAt == TimeSpan.MaxValue ? retry.Elapsed : refusedAt;
            if (outcome.Kind == OutcomeKind.Refused && retry.Elapsed - refusedAt > s_refusedMax)
            {
                throw Fail(FailureReason.Unavailable, outcome.Reason);
            }

            if (!await retry.TryAgainAsync(stop).ConfigureAwait(false))
            {
                throw Fail(FailureReason.Unavailable, $"waited {retry.Elapsed.TotalSeconds:0} s for machine '{name}': {outcome.Reason}");
            }
        }

        WetwareException Fail(FailureReason reason, string message) =>
            new(changes && unanswered > 0 ? FailureReason.OutcomeUnknown : reason, message);

        async Task<Outcome> AttemptAsync(GrantedServices services)
        {
            token.ThrowIfCancellationRequested();
            using var answer = services.Machines.Call(name, request.Span, isStale, token);
            unanswered++;
            try
            {
                var outcome = OutcomeCodec.Read((await answer.ConfigureAwait(false)).Outcome);
                unanswered -= outcome.Kind == OutcomeKind.Unknown ? 0 : 1;
                return outcome;
            }
            catch (WetwareException refusal) when (IsBeforeProposal(refusal.Reason))
            {
                unanswered--;
                throw;
            }
        }
    }

    /// <summary>Explains a status other than Ok.</summary>
    public WetwareException Failure(MachineStatus status, ReadOnlySpan<byte> reason = default, bool isQuery = false) =>
        status switch
        {
            MachineStatus.Rejected when isQuery => new(
                FailureReason.Invalid,
                $"machine '{name}' failed the query: {Encoding.UTF8.GetString(reason)}"
            ),
            MachineStatus.Rejected => new(
                FailureReason.Invalid,
                $"machine '{name}' rejected the command: {Encoding.UTF8.GetString(reason)}"
            ),
            MachineStatus.TooLarge when isQuery => Exceeds(
                FailureReason.TooLarge,
                "its answer is too large",
                ExceededLimit.Of(MachineLimits.AnswerBytesMax)
            ),
            MachineStatus.TooLarge => Exceeds(
                FailureReason.TooLarge,
                "the command took effect, but its reply is too large",
                ExceededLimit.Of(MachineLimits.ReplyBytesMax)
            ),
            MachineStatus.OutboxFull => Exceeds(
                FailureReason.Exhausted,
                "its published messages wait for their queues",
                ExceededLimit.Of(MachineLimits.UnpublishedBytesMax)
            ),
            MachineStatus.NotStarted => new(FailureReason.Unavailable, $"machine '{name}' is starting"),
            MachineStatus.SessionUnknown or MachineStatus.SessionStale => new(
                FailureReason.OutcomeUnknown,
                $"machine '{name}' has forgotten the session; whether the command took effect is not known"
            ),
            _ => new(FailureReason.Invalid, $"machine '{name}' has answered with status {status}"),
        };

    private static bool IsBeforeProposal(FailureReason reason) =>
        reason
            is FailureReason.Denied
                or FailureReason.NotFound
                or FailureReason.Invalid
                or FailureReason.TooLarge
                or FailureReason.Unsupported;

    private WetwareException Exceeds(FailureReason reason, string what, ExceededLimit limit) =>
        new(reason, $"machine '{name}': {what} (the limit is {LimitText.Amount(limit)})") { Limit = limit };
}
