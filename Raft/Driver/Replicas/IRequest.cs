using Wetware.Core;
using Wetware.Raft.Driver.Wire;

namespace Wetware.Raft.Driver.Replicas;

/// <summary>
/// A call of a user, as the replica sees it. The replica ends each request with exactly one of <see cref="Succeed"/>, <see cref="Fail"/>
/// and <see cref="Forget"/>, and does not use it afterwards. The caller can give up at any moment, on another thread.
/// </summary>
internal interface IRequest
{
    RequestKind Kind { get; }

    /// <summary>The command, or the address in ASCII.</summary>
    ReadOnlySpan<byte> Payload { get; }

    /// <summary>Whether the caller has given up.</summary>
    bool IsAbandoned { get; }

    /// <summary>Records that the request may take effect. Returns false if the caller has given up, and was told that it will not.</summary>
    bool TryMarkSent();

    /// <summary>Records that no copy of the request that was sent so far can take effect.</summary>
    void MarkUnsent();

    /// <summary>Gives the caller its reply. A read runs in this call.</summary>
    void Succeed(ReadOnlySpan<byte> reply);

    void Fail(FailureReason reason, string message);

    /// <summary>Ends a request whose caller has given up.</summary>
    void Forget();
}
