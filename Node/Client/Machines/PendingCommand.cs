using System.Buffers;
using System.Threading.Tasks.Sources;

namespace Wetware.Client;

/// <summary>A command of a machine that waits for its reply. It is reused after its caller has taken a successful result.</summary>
/// <param name="owner">Takes it back.</param>
internal sealed class PendingCommand(MachineSender owner) : IValueTaskSource<byte[]>, IValueTaskSource
{
    private ManualResetValueTaskSourceCore<byte[]> _core = new() { RunContinuationsAsynchronously = true };
    private IBufferWriter<byte>? _reply;
    private CancellationTokenRegistration _cancellation;
    private bool _isClaimed;

    public short Version => _core.Version;

    public void Begin(IBufferWriter<byte>? reply, CancellationToken cancellationToken)
    {
        (_reply, _isClaimed) = (reply, false);
        _cancellation = cancellationToken.UnsafeRegister(static (self, token) => ((PendingCommand)self!).Cancel(token), this);
    }

    public void Complete(ReadOnlySpan<byte> reply)
    {
        if (!TryClaim())
        {
            return;
        }

        try
        {
            _reply?.Write(reply);
        }
        catch (Exception failure)
        {
            // The buffer is the caller's.
            _core.SetException(failure);
            return;
        }

        _core.SetResult(_reply is null ? reply.ToArray() : []);
    }

    public void Fail(Exception failure)
    {
        if (TryClaim())
        {
            _core.SetException(failure);
        }
    }

    public byte[] GetResult(short token)
    {
        var reply = _core.GetResult(token);
        _core.Reset();
        _reply = null;
        owner.Return(this);
        return reply;
    }

    void IValueTaskSource.GetResult(short token) => _ = GetResult(token);

    public ValueTaskSourceStatus GetStatus(short token) => _core.GetStatus(token);

    public void OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _core.OnCompleted(continuation, state, token, flags);

    /// <summary>Disposing the registration waits for its callback, so none can arrive during the next use.</summary>
    private bool TryClaim()
    {
        _cancellation.Dispose();
        return !Interlocked.Exchange(ref _isClaimed, true);
    }

    private void Cancel(CancellationToken token)
    {
        if (!Interlocked.Exchange(ref _isClaimed, true))
        {
            _core.SetException(new OperationCanceledException(token));
        }
    }
}
