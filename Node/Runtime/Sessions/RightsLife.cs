using Wetware.Core;
using Wetware.Rpc;

namespace Wetware.Host.Sessions;

/// <summary>The lifetime of an account's rights: signals when they are revoked or changed. Safe for concurrent use.</summary>
/// <param name="permits">The permits that the account shares with the other accounts on this node.</param>
// A CancellationTokenSource without a timer has no resources to release.
#pragma warning disable CA1001
internal sealed class RightsLife(AccountLimiter.Shared? permits = null)
#pragma warning restore CA1001
{
    private readonly CancellationTokenSource _over = new();
    private volatile string _reason = "";
    private volatile bool _isDisconnected;

    /// <summary>Shared by all sessions with these rights.</summary>
    public AccountLimiter Limiter { get; } = new(permits);

    /// <summary>Canceled when the rights stop being valid.</summary>
    public CancellationToken Over => _over.Token;

    /// <summary>The exception for calls that are made after the rights have ended.</summary>
    public WetwareException Denial =>
        _isDisconnected ? new RpcException(RpcErrorType.Disconnected, _reason) : new WetwareException(FailureReason.Denied, _reason);

    /// <param name="reason">The error message for later calls.</param>
    public void End(string reason)
    {
        Invariant.Check(reason.Length > 0);
        _reason = reason;
        _over.Cancel();
    }

    /// <summary>Ends the rights of an in-process session, so that its calls fail as if a connection had been lost.</summary>
    public void Disconnect(string reason)
    {
        _isDisconnected = true;
        End(reason);
    }
}
