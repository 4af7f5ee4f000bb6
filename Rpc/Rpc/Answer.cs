using System.Runtime.CompilerServices;
using Wetware.Capnp;
using Wetware.Rpc.Hooks;

namespace Wetware.Rpc;

/// <summary>
/// The answer to a call, which may not have arrived yet. Capabilities in the results can be called before they arrive. Dispose the answer
/// when done: that frees the results, and cancels the call if it is still in progress. This struct is a handle to a pooled object, so all
/// its copies become invalid when one is disposed.
/// </summary>
public readonly struct Answer : IDisposable
{
    private readonly OutgoingCall _call;
    private readonly uint _version;

    internal Answer(OutgoingCall call)
    {
        _call = call;
        _version = call.Version;
    }

    /// <summary>Whether the answer has arrived, so that awaiting it completes at once.</summary>
    public bool IsCompleted => Live.IsSettled;

    /// <summary>The results (AnyPointer). The answer must have arrived. Valid until the answer is disposed.</summary>
    /// <exception cref="RpcException">The call failed.</exception>
    /// <exception cref="InvalidOperationException">The answer has not arrived yet.</exception>
    public PointerReader Results => Live.GetResult().ContentReader;

    private OutgoingCall Live => _call is not null && _call.Version == _version ? _call : throw new ObjectDisposedException(nameof(Answer));

    /// <summary>
    /// The capability at a path of the results, which may not have arrived yet. Borrowed: it is valid as long as the answer. <see
    /// cref="Capability.AddRef"/> keeps it longer.
    /// </summary>
    public Capability GetCapability(PipelinePath path) => Live.GetPipelined(path);

    /// <summary>
    /// Waits for the results. Code after the await continues in the current context. Without a context, the code runs on the thread pool or
    /// the receiving thread: see <see cref="RpcOptions.RunContinuationsAsynchronously"/>. A canceled call throws
    /// <see cref="OperationCanceledException"/>.
    /// </summary>
    public Awaiter GetAwaiter() => new(this, capturesContext: true);

    /// <summary>Chooses whether an await continues in the current context, as for a task.</summary>
    public Awaiter ConfigureAwait(bool continueOnCapturedContext) => new(this, continueOnCapturedContext);

    /// <summary>The results as a task, for <c>Task.WhenAll</c> and the like. Dispose the answer after you have used the results.</summary>
    public async Task<Answer> AsTask() => await ConfigureAwait(false);

    /// <summary>Waits for the end of the call, and disposes the answer.</summary>
    public async Task WhenDoneAsync()
    {
        using (this)
        {
            await ConfigureAwait(false);
        }
    }

    /// <summary>Frees the results. Cancels the call if it is in progress.</summary>
    public void Dispose() => _call?.Dispose(_version);

    /// <summary>Frees the parameters of a call that has been answered. Another thread may dispose the answer meanwhile.</summary>
    internal void ReleaseParams() => _call.ReleaseParams(_version);

    /// <summary>The awaiter that the compiler uses.</summary>
    /// <param name="answer">The answer.</param>
    /// <param name="capturesContext">Whether to continue in the current synchronization context or task scheduler.</param>
    public readonly struct Awaiter(Answer answer, bool capturesContext) : ICriticalNotifyCompletion
    {
        /// <summary>Makes the result of <see cref="ConfigureAwait"/> awaitable.</summary>
        public Awaiter GetAwaiter() => this;

        /// <summary>Whether the answer has arrived, so that the await need not suspend.</summary>
        public bool IsCompleted => answer.IsCompleted;

        /// <summary>The answer itself, which must have arrived. Throws <see cref="RpcException"/> if the call failed.</summary>
        public Answer GetResult()
        {
            _ = answer.Results;
            return answer;
        }

        /// <inheritdoc/>
        public void OnCompleted(Action continuation) => Arrival().OnCompleted(continuation);

        /// <inheritdoc/>
        public void UnsafeOnCompleted(Action continuation)
        {
            if (capturesContext && AwaitContext.Exists)
            {
                Arrival().UnsafeOnCompleted(continuation);
            }
            else
            {
                answer._call.OnSettled(continuation, answer._version);
            }
        }

        // Await a task here, so that the task's awaiter applies the usual rules for synchronization contexts and schedulers.
        private ConfiguredTaskAwaitable.ConfiguredTaskAwaiter Arrival()
        {
            var arrived = new TaskCompletionSource();
            answer._call.OnSettled(arrived.SetResult, answer._version);
            return arrived.Task.ConfigureAwait(capturesContext).GetAwaiter();
        }
    }
}
