using System.Runtime.CompilerServices;
using Wetware.Capnp;

namespace Wetware.Rpc;

/// <summary>
/// The answer to a call, which may not have arrived yet. Await it for the results, which are valid until the answer is disposed;
/// disposing it before they arrive cancels the call. Use <see cref="Pipeline"/> to call capabilities in the results before they arrive.
/// </summary>
/// <typeparam name="TResults">The reader of the results.</typeparam>
/// <typeparam name="TPipeline">The capabilities that can be called before the results arrive.</typeparam>
/// <example>
/// <code>
/// using var next = bench.Next();
/// using var pong = next.Pipeline.Node.Ping(42);
/// var x = (await pong).X;
/// </code>
/// </example>
/// <param name="untyped">The answer without its types.</param>
public readonly struct Answer<TResults, TPipeline>(Answer untyped) : IDisposable
    where TResults : struct, IStructReader<TResults>
    where TPipeline : struct, IPipeline<TPipeline>
{
    /// <summary>The answer without its types.</summary>
    public Answer Untyped => untyped;

    /// <summary>Whether the answer has arrived, so that awaiting it completes at once.</summary>
    public bool IsCompleted => untyped.IsCompleted;

    /// <summary>The capabilities that the results will hold.</summary>
    public TPipeline Pipeline => TPipeline.Of(untyped, PipelinePath.Root);

    /// <summary>
    /// Waits for the results. Code after the await continues in the current context. Without a context, the code runs on the thread pool or
    /// the receiving thread: see <see cref="RpcOptions.RunContinuationsAsynchronously"/>. A canceled call throws
    /// <see cref="OperationCanceledException"/>.
    /// </summary>
    public Awaiter GetAwaiter() => new(untyped, capturesContext: true);

    /// <summary>Chooses whether an await continues in the current context, as for a task.</summary>
    public Awaiter ConfigureAwait(bool continueOnCapturedContext) => new(untyped, continueOnCapturedContext);

    /// <summary>The results as a task, for <c>Task.WhenAll</c> and the like. Dispose the answer after you have used the results.</summary>
    public async Task<TResults> AsTask() => await ConfigureAwait(false);

    /// <summary>Waits for the end of the call, ignores the results, and disposes the answer.</summary>
    public Task WhenDoneAsync() => untyped.WhenDoneAsync();

    /// <summary>Waits for the results, selects a value from them, and disposes the answer.</summary>
    /// <param name="select">
    /// Selects the value. The value must not refer to the message, which is freed afterwards: do not return a reader or a borrowed
    /// capability.
    /// </param>
    public async Task<T> ThenAsync<T>(Func<TResults, T> select)
    {
        ArgumentNullException.ThrowIfNull(select);
        using (untyped)
        {
            return select(await ConfigureAwait(false));
        }
    }

    /// <summary>Frees the results. Cancels the call if it is in progress.</summary>
    public void Dispose() => untyped.Dispose();

    /// <summary>The awaiter that the compiler uses.</summary>
    /// <param name="untyped">The answer.</param>
    /// <param name="capturesContext">Whether to continue in the current synchronization context or task scheduler.</param>
    public readonly struct Awaiter(Answer untyped, bool capturesContext) : ICriticalNotifyCompletion
    {
        /// <summary>Makes the result of <see cref="ConfigureAwait"/> awaitable.</summary>
        public Awaiter GetAwaiter() => this;

        /// <summary>Whether the answer has arrived, so that the await need not suspend.</summary>
        public bool IsCompleted => untyped.IsCompleted;

        /// <summary>The results. Throws <see cref="RpcException"/> if the call failed.</summary>
        public TResults GetResult() => TResults.Read(untyped.Results);

        /// <inheritdoc/>
        public void OnCompleted(Action continuation) => untyped.ConfigureAwait(capturesContext).OnCompleted(continuation);

        /// <inheritdoc/>
        public void UnsafeOnCompleted(Action continuation) => untyped.ConfigureAwait(capturesContext).UnsafeOnCompleted(continuation);
    }
}
