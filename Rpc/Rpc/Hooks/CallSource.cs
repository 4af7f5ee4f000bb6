namespace Wetware.Rpc.Hooks;

/// <summary>
/// Who has made a call, to which object, and when. From that, it decides whether a <see cref="StreamFailure"/> stops the call. A call that
/// only forwards another one has the same source, so a proxy does not merge the streams of its callers. A mutable part of a pooled call.
/// </summary>
/// <remarks>
/// This process is one caller, whose failures are stored in the hooks that it has called. A peer's are in its <see cref="FailedStreams"/>.
/// </remarks>
internal struct CallSource
{
    // Orders the calls of this process. Only streaming calls and seen failures advance it, and a plain call takes its present value.
    private static long s_clock;

    /// <summary>Null for a call of this process.</summary>
    private FailedStreams? _peer;

    /// <summary>The hook that a caller in this process has called. No reference is counted for it.</summary>
    private ClientHook? _called;

    /// <summary>The first local object or remote capability that the call has reached, behind all promises. Not counted either.</summary>
    private ClientHook? _reached;
    private ulong _caller;
    private long _number;

    /// <summary>When the reference was made through which a caller in this process has called; for a peer, the call's number.</summary>
    private long _madeAt;

    /// <summary>Null for a peer's call that no generated dispatcher has seen, because the protocol does not mark streaming calls.</summary>
    private bool? _isStreaming;

    /// <summary>The present time of this process's calls.</summary>
    public static long Now => Volatile.Read(ref s_clock);

    /// <summary>Whether the call only forwards another one.</summary>
    public bool IsForwarded { readonly get; private set; }

    /// <summary>Whether the caller has made the call after it saw its stream fail.</summary>
    public bool HasSeenFailure { readonly get; private set; }

    /// <summary>Whether the next peer may have to be told <see cref="AliasAt"/> or <see cref="HasSeenFailure"/>.</summary>
    public readonly bool MayBeSent => _peer is not null || HasSeenFailure;

    /// <summary>The source of a call that this process makes.</summary>
    public static CallSource Here(ClientHook called, long madeAt, bool isStreaming) =>
        new()
        {
            _called = called,
            _madeAt = madeAt,
            _isStreaming = isStreaming,
            _number = isStreaming ? Interlocked.Increment(ref s_clock) : Volatile.Read(ref s_clock),
        };

    /// <summary>The source of a call that has arrived. Runs under the connection's lock.</summary>
    public static CallSource Of(FailedStreams peer, ulong caller, bool hasSeenFailure)
    {
        var number = peer.NextNumber();
        return new()
        {
            _peer = peer,
            _caller = caller,
            _number = number,
            _madeAt = number,
            HasSeenFailure = hasSeenFailure,
        };
    }

    /// <summary>Lets the later references of this process pass a failure, because the error is being thrown to the caller.</summary>
    public static void SeeHere(StreamFailure? failure) => failure?.See(Interlocked.Increment(ref s_clock));

    /// <summary>The source of a call that forwards this one.</summary>
    public readonly CallSource Forwarded() => this with { IsForwarded = true };

    /// <summary>The caller's name for the next peer; zero if the caller is this process, or the call goes back to where it came from.</summary>
    public readonly ulong AliasAt(ILink next) => _peer is null || ReferenceEquals(_peer, next.FailedStreams) ? 0 : _peer.Alias(_caller);

    /// <summary>Records what the callee's schema says of the method.</summary>
    public void Declare(bool isStreaming) => _isStreaming ??= isStreaming;

    /// <summary>Whether the call is part of a stream.</summary>
    public readonly bool IsStreaming(CallContext call) =>
        _isStreaming ?? MethodNames.Find(call.InterfaceId, call.MethodId) is { IsStreaming: true };

    /// <summary>Called before the call starts on a local object, or is sent to a remote one.</summary>
    /// <returns>The error with which it must fail instead; null if there is none.</returns>
    public RpcException? Reach(ClientHook target, CallContext call)
    {
        if (!IsForwarded)
        {
            _reached = target;
        }

        if (Latest() is not { } failure)
        {
            return null;
        }

        if (failure.Stops(_number, _madeAt))
        {
            return failure.Error.Copy();
        }

        HasSeenFailure |= failure.IsToldBy(_number, IsStreaming(call));
        return null;
    }

    /// <summary>Repeats the check of <see cref="Reach"/> under the lock of the connection on which the call is about to be sent.</summary>
    /// <remarks>
    /// Suppose chunk 1 fails, and the plain calls 2 and 3 follow it. Call 3 passes <see cref="Reach"/>. Then another thread receives the errors
    /// of 1 and 2, and calls through a new reference, which tells the callee that the failure is seen. If call 3 were sent behind that, it
    /// would run.
    /// </remarks>
    /// <returns>The error with which it must fail instead; null if there is none.</returns>
    public readonly RpcException? Recheck() => Latest() is { } failure && failure.Stops(_number, _madeAt) ? failure.Error.Copy() : null;

    /// <summary>The failure that the call must report in place of its own outcome; null if there is none, or the call is streaming.</summary>
    public readonly StreamFailure? ToReport(CallContext call) =>
        Latest() is { } failure && failure.Stops(_number, _madeAt) && !IsStreaming(call) ? failure : null;

    /// <summary>Called when the call has failed, before any later call starts. If it is a streaming call, its stream has failed.</summary>
    /// <returns>The failure, for a stream of this process; otherwise null.</returns>
    public readonly StreamFailure? Fail(CallContext call, RpcException error)
    {
        if ((_reached ?? _called) is not { } target || !BreaksStream(call))
        {
            return null;
        }

        if (_peer is not null)
        {
            _peer.Add(target, _caller, _number, error);
            return null;
        }

        // A promise that was just resolved may have a failure that its target has not inherited yet. A second one would stay unseen.
        return Latest() is { } known && known.TryInclude(_number) ? known : target.Innermost().FailStream(_number, error);
    }

    /// <summary>Called when a peer's call is refused before it has set out for its target.</summary>
    public readonly void Refuse(ClientHook target, CallContext call, RpcException error)
    {
        if (BreaksStream(call))
        {
            _peer!.Add(target.Innermost(), _caller, _number, error);
        }
    }

    /// <summary>Whether the call is part of a stream that tolerates no loss.</summary>
    public readonly bool BreaksStream(CallContext call) =>
        IsStreaming(call) && MethodNames.Find(call.InterfaceId, call.MethodId) is not { ToleratesLoss: true };

    private readonly StreamFailure? Latest()
    {
        if (_peer is null)
        {
            return _reached?.StreamFailure ?? _called?.StreamFailure;
        }

        var failure = _reached is null ? null : _peer.Find(_reached, _caller);
        if (HasSeenFailure)
        {
            failure?.See(_number);
        }

        return failure;
    }
}
