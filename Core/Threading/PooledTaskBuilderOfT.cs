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
    public readonly void Start<TMachine>(ref TMachine machine)
        where TMachine : IAsyncStateMachine => default(AsyncValueTaskMethodBuilder).Start(ref machine);

    public readonly void SetStateMachine(IAsyncStateMachine machine) => default(AsyncValueTaskMethodBuilder).SetStateMachine(machine);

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

    public void AwaitOnCompleted<TAwaiter, TMachine>(ref TAwaiter awaiter, ref TMachine machine)
        where TAwaiter : INotifyCompletion
        where TMachine : IAsyncStateMachine => awaiter.OnCompleted(Suspend(ref machine));

    public void AwaitUnsafeOnCompleted<TAwaiter, TMachine>(ref TAwaiter awaiter, ref TMachine machine)
        where TAwaiter : ICriticalNotifyCompletion
        where TMachine : IAsyncStateMachine => awaiter.UnsafeOnCompleted(Suspend(ref machine));

    private Action Suspend<TMachine>(ref TMachine machine)
        where TMachine : IAsyncStateMachine
    {
        if (_suspended is not Suspended<TMachine> suspended)
        {
            // This builder is a field of the async state machine, so set _suspended before the state machine is copied into the pooled
            // object.
            _suspended = suspended = Pool<Suspended<TMachine>>.Rent();
            suspended.Machine = machine;
        }

        suspended.Context = ExecutionContext.Capture();
        return suspended.Continue;
    }

    private class Suspended : Completion<T>;

    private sealed class Suspended<TMachine> : Suspended
        where TMachine : IAsyncStateMachine
    {
        public TMachine Machine = default!;

        public Suspended() => Continue = MoveNext;

        public Action Continue { get; }

        public ExecutionContext? Context { get; set; }

        protected override void Consumed()
        {
            (Machine, Context) = (default!, null);
            Pool<Suspended<TMachine>>.Return(this);
        }

        private void MoveNext()
        {
            if (Context is { } context)
            {
                ExecutionContext.Run(context, static self => ((Suspended<TMachine>)self!).Machine.MoveNext(), this);
            }
            else
            {
                Machine.MoveNext();
            }
        }
    }
}
