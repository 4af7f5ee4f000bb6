using System.Text;
using Wetware.Core;
using Wetware.Core.Text;
using Wetware.Protocol.Machines;

namespace Wetware.Client;

/// <summary>Converts the error replies of one state machine to exceptions.</summary>
internal sealed class MachineFailures(string name)
{
    /// <summary>Explains a status other than Ok.</summary>
    public WetwareException Of(MachineStatus status, ReadOnlySpan<byte> reason, bool isQuery) =>
        status switch
        {
            MachineStatus.Rejected when isQuery => new(
                FailureReason.Invalid,
                $"machine '{name}' failed the query: {Encoding.UTF8.GetString(reason)}"
            ),
            MachineStatus.Rejected when reason.StartsWith("it took effect, but "u8) => new(
                FailureReason.Invalid,
                $"machine '{name}' has applied the command: {Encoding.UTF8.GetString(reason)}"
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
            MachineStatus.VersionTooNew => new(
                FailureReason.Unavailable,
                $"machine '{name}' has not switched to a version or build that understands the command; it had no effect; see 'ww machine ls'"
            ),
            MachineStatus.KeyReused => new(FailureReason.Conflict, $"machine '{name}': the idempotency key was used for another command"),
            MachineStatus.KeysFull => Exceeds(
                FailureReason.Exhausted,
                "it has no room for another idempotency key until some expire",
                ExceededLimit.Of(MachineLimits.IdempotencyBytesMax)
            ),
            MachineStatus.NotStarted => new(FailureReason.Unavailable, $"machine '{name}' is starting"),
            MachineStatus.SessionUnknown or MachineStatus.SessionStale => new(
                FailureReason.OutcomeUnknown,
                $"machine '{name}' has forgotten the session; whether the command took effect is not known"
            ),
            _ => new(FailureReason.Invalid, $"machine '{name}' has answered with status {status}"),
        };

    private WetwareException Exceeds(FailureReason reason, string what, ExceededLimit limit) =>
        new(reason, $"machine '{name}': {what} (the limit is {LimitText.Amount(limit)})") { Limit = limit };
}
