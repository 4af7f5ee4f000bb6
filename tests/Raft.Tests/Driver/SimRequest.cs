using Wetware.Core;
using Wetware.Linearizability;
using Wetware.Raft.Driver.Replicas;
using Wetware.Raft.Driver.Wire;

namespace Wetware.Raft.Tests.Driver;

/// <summary>A call in virtual time. It checks that the replica ends it only once.</summary>
internal sealed class SimRequest(RequestKind kind, byte[] payload, Func<long> now) : IRequest
{
    private bool _isSent;
    private bool _isReleased;

    public RequestKind Kind => kind;

    public ReadOnlySpan<byte> Payload
    {
        get
        {
            Assert.False(_isReleased);
            return payload;
        }
    }

    public int Key { get; init; }

    public long Value { get; init; }

    public Func<long>? Read { get; init; }

    public long Invoked { get; } = now();

    public long Returned { get; private set; }

    public long Deadline { get; init; }

    public long Output { get; private set; }

    /// <summary>Null while the caller waits.</summary>
    public CallOutcome? Outcome { get; private set; }

    public bool IsAbandoned => Outcome is not null;

    public bool IsReleased => _isReleased;

    public bool TryMarkSent() => _isSent = !IsAbandoned;

    public void MarkUnsent() => _isSent = false;

    public void Succeed(ReadOnlySpan<byte> reply)
    {
        if (!IsAbandoned && kind is RequestKind.Read or RequestKind.Command)
        {
            Output = Read?.Invoke() ?? BitConverter.ToInt64(reply);
        }

        End(CallOutcome.Known);
        Forget();
    }

    public void Fail(FailureReason reason, string message)
    {
        End(reason == FailureReason.OutcomeUnknown ? CallOutcome.Unknown : CallOutcome.Failed);
        Forget();
    }

    public void Forget()
    {
        Assert.True(IsAbandoned && !_isReleased);
        _isReleased = true;
    }

    /// <summary>The caller's time is up, or its process has died.</summary>
    public void GiveUp() => End(_isSent ? CallOutcome.Unknown : CallOutcome.Failed);

    private void End(CallOutcome outcome)
    {
        if (Outcome is null)
        {
            (Outcome, Returned) = (outcome, now());
        }
    }
}
