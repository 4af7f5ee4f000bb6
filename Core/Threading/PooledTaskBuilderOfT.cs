using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace Wetware.Core.Threading;

/// <summary>
/// Builds an async method that allocates nothing: name it in an <see cref="AsyncMethodBuilderAttribute"/>, and await its task once.
/// <see cref="PoolingAsyncValueTaskMethodBuilder{T}"/> caches only one state machine object for each thread and each processor, which is
/// too few for hundreds of calls in progress, and for calls that end on another thread than they begin on.
/// </summary>
[SuppressMessage("Performance", "CA1822", Justification = "The compiler calls these methods on an instance.")]
internal struct PooledTaskBuilder<T>
{
    // Null while the method has neither waited nor failed.
    private Suspended? _suspended;
    private T _result;

    public readonly ValueTask<T> Task => _suspended?.Task ?? new(_result);

    /// <summary>The task without its value.</summary>
    public readonly ValueTask Done => _suspended?.Done ?? default;

    public static PooledTaskBuilder<T> Create() => default;

    /// <summary>
    /// Runs the async method until it first suspends, and then restores the thread's execution and synchronization contexts.
    /// </summary>
    public readonly void Start<TStateMachine>(ref TStateMachine stateMachine)
        where TStateMachine : IAsyncStateMachine => default(AsyncValueTaskMethodBuilder).Start(ref stateMachine);

    public readonly void SetStateMachine(IAsyncStateMachine stateMachine) =>
        default(AsyncValueTaskMethodBuilder).SetStateMachine(stateMachine);

    public void SetResult(T result)
    {
        if (_suspended is not { } suspended)
        {
            _result = result;
            return;
        }

        suspended.SetResult(result);
        suspended.Resume();
    }

    public void SetException(Exception failure)
    {
        var suspended = _suspended ??= new Suspended();
        suspended.SetException(failure);
        suspended.Resume();
    }

    public void AwaitOnCompleted<TAwaiter, TStateMachine>(ref TAwaiter awaiter, ref TStateMachine stateMachine)
        where TAwaiter : INotifyCompletion
        where TStateMachine : IAsyncStateMachine => awaiter.OnCompleted(Suspend(ref stateMachine));

    public void AwaitUnsafeOnCompleted<TAwaiter, TStateMachine>(ref TAwaiter awaiter, ref TStateMachine stateMachine)
        where TAwaiter : ICriticalNotifyCompletion
        where TStateMachine : IAsyncStateMachine => awaiter.UnsafeOnCompleted(Suspend(ref stateMachine));

    private Action Suspend<TStateMachine>(ref TStateMachine stateMachine)
        where TStateMachine : IAsyncStateMachine
    {
        if (_suspended is not Suspended<TStateMachine> suspended)
        {
            // This builder is a field of the async state machine, so set _suspended before the state machine is copied into the pooled
            // object.
            _suspended = suspended = Pool<Suspended<TStateMachine>>.Rent();
            suspended.StateMachine = stateMachine;
        }

        suspended.Context = ExecutionContext.Capture();
        return suspended.Continue;
    }

    private class Suspended : Completion<T>;

    private sealed class Suspended<TStateMachine> : Suspended
        where TStateMachine : IAsyncStateMachine
    {
        public TStateMachine StateMachine = default!;

        public Suspended() => Continue = MoveNext;

        public Action Continue { get; }

        public ExecutionContext? Context { get; set; }

        protected override void Consumed()
        {
            (StateMachine, Context) = (default!, null);
            Pool<Suspended<TStateMachine>>.Return(this);
        }

        private void MoveNext()
        {
            if (Context is { } context)
            {
                ExecutionContext.Run(context, static self => ((Suspended<TStateMachine>)self!).StateMachine.MoveNext(), this);
            }
            else
            {
                StateMachine.MoveNext();
            }
        }
    }
}
