using Wetware.Core;
using Wetware.Core.Threading;

namespace Wetware.Rpc.Hooks;

/// <summary>The code that awaits one answer. Safe for concurrent use.</summary>
internal struct Continuations
{
    private static readonly Action s_taken = static () => { };

    private Action? _waiting;

    /// <summary>What waits; null if nothing does.</summary>
    public readonly Action? Waiting => Volatile.Read(in _waiting);

    /// <summary>Whether the answer had arrived, or was disposed, when <see cref="Waiting"/> returned this.</summary>
    public static bool IsTaken(Action? waiting) => ReferenceEquals(waiting, s_taken);

    /// <summary>Adds a continuation.</summary>
    /// <param name="continuation">The code.</param>
    /// <param name="before">What waited when the caller looked.</param>
    /// <returns>False if that has changed.</returns>
    public bool TryAdd(Action continuation, Action? before) =>
        ReferenceEquals(Interlocked.CompareExchange(ref _waiting, before + continuation, before), before);

    /// <summary>Returns what waits; null if nothing does. Later continuations are refused.</summary>
    public Action? Take() => Interlocked.Exchange(ref _waiting, s_taken);

    /// <summary>Runs continuations on this thread, or on the pool if they belong there, are several, or the stack is deep.</summary>
    public static void Run(Action? continuations, bool isElsewhere)
    {
        if (continuations is null)
        {
            return;
        }

        if (isElsewhere || !continuations.HasSingleTarget || !Nesting.TryEnter())
        {
            // One that blocks must not hold up the others.
            foreach (var continuation in Delegate.EnumerateInvocationList(continuations))
            {
                WorkItem.Queue(continuation);
            }

            return;
        }

        try
        {
            continuations();
        }
        finally
        {
            Nesting.Leave();
        }
    }

    /// <summary>Takes a continuation to the thread pool without an allocation.</summary>
    private sealed class WorkItem : IWorkItem
    {
        private static readonly ObjectPool<WorkItem> s_pool = new(Limits.PooledObjectsMax);
        private Action? _next;

        public static void Queue(Action next)
        {
            var item = s_pool.TryRent() ?? new WorkItem();
            Invariant.Check(item._next is null);
            item._next = next;
            Guard.Queue(item);
        }

        void IWorkItem.Run()
        {
            (var next, _next) = (_next, null);
            Invariant.Check(next is not null);
            s_pool.Return(this);
            next();
        }
    }
}
