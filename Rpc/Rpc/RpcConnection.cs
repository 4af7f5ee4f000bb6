using Wetware.Core.Threading;
using Wetware.Rpc.Hooks;
using Wetware.Rpc.Link;
using Wetware.Rpc.Transport;
using Wetware.Rpc.Vat;

namespace Wetware.Rpc;

/// <summary>
/// A connection to one peer over the Cap'n Proto RPC protocol. The transport's receiving thread reads the peer's messages and runs handlers
/// and continuations. Safe for concurrent use. One lock guards the state of the protocol, and no application code runs under it.
/// </summary>
public sealed class RpcConnection : IAsyncDisposable, IDisposable
{
    private readonly LinkCore _core;
    private readonly ClientHook _bootstrap;
    private readonly TaskCompletionSource<CloseReason> _closed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private RpcConnection(FrameTransport transport, RpcOptions options)
    {
        _bootstrap = options.Bootstrap?.ShareHook()
            ?? new BrokenHook(new RpcException(RpcErrorType.Unimplemented, "this peer offers no bootstrap capability"));
        _core = new LinkCore(this, transport, options.Validated(), _bootstrap);
        Silence = options.SilenceMax is { } silence
            ? new SilenceWatch(silence, _core.Guard, LookForSigns, () => Bootstrap().Dispose(), () => End(Silent(silence)))
            : null;
    }

    /// <summary>Completes when the connection has ended. If it ended for several reasons, the result is the first.</summary>
    public Task<CloseReason> Closed => _closed.Task;

    /// <summary>The number of reads that returned bytes. If it keeps growing, a peer that answers late is busy, not frozen.</summary>
    public long ReceiveCount => _core.Received;

    /// <summary>Why the connection ended; null while it is open.</summary>
    public CloseReason? CloseReason
    {
        get
        {
            lock (_core.Gate)
            {
                return _core.Tables.Closed;
            }
        }
    }

    /// <summary>
    /// Whether the protocol's tables are empty: no call or capability is left in either direction. For tests that look for leaks.
    /// </summary>
    internal bool IsIdle
    {
        get
        {
            lock (_core.Gate)
            {
                return _core.Tables.IsEmpty;
            }
        }
    }

    /// <summary>Ends the connection when the peer is silent; null if it may be silent forever.</summary>
    internal SilenceWatch? Silence { get; }

    /// <summary>Bytes that wait to be sent. For tests of the memory that a peer can use.</summary>
    internal long SendQueueBytes => _core.Tables.SendQueue.Bytes;

    /// <summary>The number of the peer's calls that are still in the answer table. For tests.</summary>
    internal int AnswerCount => _core.Tables.Answers.Count;

    /// <summary>The memory that is charged to the peer, in bytes. Tests compare it with the real heap.</summary>
    internal long HeapBytes => _core.HeapBytes;

    /// <summary>Starts the protocol over a transport. The connection owns the transport.</summary>
    public static RpcConnection Start(FrameTransport transport, RpcOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(transport);
        // A connection outlives the request that opens it, so its handlers must not inherit that request's AsyncLocal values.
        using var flow = ExecutionContext.SuppressFlow();
        var connection = new RpcConnection(transport, options ?? RpcOptions.Default);
        connection._core.Quota.Enter(connection.EndWithAbort, connection._core.Guard);
        transport.Start(new FrameSink(connection._core));
        connection.Silence?.Start();
        return connection;
    }

    /// <summary>
    /// Requests the peer's bootstrap capability: the first object that the peer offers. You can call it before the peer has answered, and
    /// must dispose it.
    /// </summary>
    public Capability Bootstrap()
    {
        var call = OutgoingCall.RentBare();
        CloseReason? closed;
        lock (_core.Gate)
        {
            closed = _core.Tables.Closed;
            if (closed is null)
            {
                call.BindTo(_core, _core.Outbound.Bootstrap(call));
            }
        }

        if (closed is not null)
        {
            call.Fail(closed.ToException());
        }

        var capability = call.GetPipelined(PipelinePath.Root).AddRef();
        call.Dispose(call.Version);
        _core.Flush();
        return capability;
    }

    /// <summary>The peer's bootstrap capability, as a client of an interface.</summary>
    public TClient Bootstrap<TClient>()
        where TClient : struct, ICapabilityClient<TClient> => TClient.From(Bootstrap());

    /// <summary>
    /// Closes the connection when no call is in progress in either direction. Meanwhile, new calls to the bootstrap capability fail as
    /// disconnected. Other capabilities still work, because calls in progress may need their callbacks and streams. If the peer holds a
    /// capability of this side other than the bootstrap capability, the close also waits until the peer has sent nothing for two seconds,
    /// because a stream has no call in progress between its items.
    /// </summary>
    /// <param name="cancellationToken">
    /// The deadline. When it is canceled, the connection closes at once, and the task completes without an exception.
    /// </param>
    public Task DrainAsync(CancellationToken cancellationToken) => DrainByAsync(TimeProvider.System, cancellationToken);

    /// <summary>Like <see cref="DrainAsync"/>, with the clock that measures how long the peer has sent nothing.</summary>
    internal async Task DrainByAsync(TimeProvider time, CancellationToken cancellationToken)
    {
        using var deadline = _core.Guard.Register(Dispose, cancellationToken);
        _core.Effects.Refuse(_bootstrap);
        do
        {
            await WhenQuietAsync(time).ConfigureAwait(false);

            // A peer that has sent no message, such as a port check, expects no answers and would not answer the final bootstrap request
            // below.
            if (!_core.HasSpoken)
            {
                break;
            }

            // Closing a socket can discard what it has not sent. So send one last request: its answer proves that the peer has received
            // everything before it.
            using var last = Bootstrap();
            await Task.WhenAny(last.WhenSettledAsync(), Closed).ConfigureAwait(false);
        } while (IsBusy());

        Dispose();
    }

    /// <summary>
    /// Completes when the connection has ended and all handlers of the peer's calls have returned. After that, the objects that the
    /// handlers use can be disposed.
    /// </summary>
    public async Task WhenHandledAsync()
    {
        await Task.WhenAll(Closed, _core.Transport.Stopped).ConfigureAwait(false);
        await _core.Budget.WhenIdleAsync().ConfigureAwait(false);
    }

    /// <summary>Ends the connection. Calls in progress in both directions fail as disconnected.</summary>
    public void Dispose() => Close("this side closed the connection");

    /// <summary>
    /// Closes the connection as <see cref="Dispose"/> does. The calls in progress fail with <c>reason</c> as their message.
    /// </summary>
    public void Close(string reason)
    {
        ArgumentException.ThrowIfNullOrEmpty(reason);
        End(new CloseReason(CloseKind.Local, reason));
    }

    /// <summary>Ends the connection and waits until its transport has stopped receiving and sending.</summary>
    public async ValueTask DisposeAsync()
    {
        Dispose();
        await _core.Transport.Stopped.ConfigureAwait(false);
    }

    /// <summary>The sizes of the tables, for finding leaks.</summary>
    internal string Describe()
    {
        lock (_core.Gate)
        {
            var tables = _core.Tables;
            return $"{tables.Questions.Count} questions, {tables.Answers.Count} answers, {tables.Exports.Count} exports, "
                + $"{tables.Imports.Count} imports, {tables.Embargoes.Count} embargoes";
        }
    }

    /// <summary>Ends the connection and sends the reason to the peer.</summary>
    internal void EndWithAbort(CloseReason reason)
    {
        lock (_core.Gate)
        {
            if (_core.Tables.Closed is null)
            {
                _core.Tables.SendQueue.Add(RpcMessage.NewAbort(new RpcException(RpcErrorType.Failed, reason.Text)));
            }
        }

        End(reason);
    }

    /// <summary>Ends the connection after an exception in its background work.</summary>
    internal void Fail(Exception fault)
    {
        var reason = CloseReason.Fault(fault);
        try
        {
            End(reason);
        }
        finally
        {
            // Mark the transport as stopped here, because the thread that would normally do so may be the one that failed.
            _core.Transport.HasStopped();
        }

        if (!ReferenceEquals(CloseReason, reason))
        {
            // The connection had already ended for another reason, so this exception would otherwise be lost.
            Guard.Report(fault);
        }
    }

    private async Task WhenQuietAsync(TimeProvider time)
    {
        var quiet = new Retry(TimeSpan.FromMilliseconds(Limits.DrainPauseMilliseconds), time)
        {
            Timeout = TimeSpan.FromMilliseconds(Limits.DrainQuietMilliseconds),
        };
        for (var received = _core.Received; IsBusy() || (!quiet.HasExpired && PeerHoldsObjects()); )
        {
            await quiet.DelayAsync(CancellationToken.None).ConfigureAwait(false);
            if (_core.Received != received || IsBusy())
            {
                received = _core.Received;
                quiet.Reset();
            }
        }
    }

    private bool PeerHoldsObjects()
    {
        lock (_core.Gate)
        {
            for (var id = 0U; _core.Tables.Closed is null && id < _core.Tables.Exports.End; id++)
            {
                if (_core.Tables.Exports.TryGet(id, out var export) && export.Hook.Innermost() != _bootstrap.Innermost())
                {
                    return true;
                }
            }

            return false;
        }
    }

    private bool IsBusy()
    {
        lock (_core.Gate)
        {
            return _core.Tables.Closed is null && (_core.Budget.Bytes > 0 || _core.Tables.Questions.Count > 0);
        }
    }

    private CloseReason Silent(TimeSpan silence) =>
        new(CloseKind.Silent, $"{_core.Transport.Peer} has sent nothing for {silence.TotalSeconds:0.#} s while calls or streams wait");

    private SilenceWatch.Signs LookForSigns()
    {
        lock (_core.Gate)
        {
            _core.Tables.SendQueue.Hurry();
        }

        _core.Flush();
        lock (_core.Gate)
        {
            return new(_core.Received, SendQueueBytes, _core.Tables.Closed is null && _core.Tables.AwaitsPeer);
        }
    }

    /// <summary>Ends the connection. If it has already ended, it keeps the first reason.</summary>
    internal void End(CloseReason reason)
    {
        var effects = EffectLists.Rent();
        lock (_core.Gate)
        {
            if (_core.Tables.Closed is not null)
            {
                EffectLists.Return(effects);
                return;
            }

            _core.Tables.Closed = reason;
            Closing.Collect(_core.Tables, reason.ToException(), effects);
            _core.Backlog.SendWhatFits(effects);
        }

        Silence?.Dispose();
        try
        {
            _core.Transport.Close();
            _core.Effects.Run(effects);
            EffectLists.Return(effects);
            _core.Effects.FailWaiting(reason);
            _bootstrap.Release();
        }
        finally
        {
            _core.Quota.Leave();
            _closed.TrySetResult(reason);
        }
    }
}
