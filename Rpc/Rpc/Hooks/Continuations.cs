using Wetware.Core;
using Wetware.Core.Threading;

namespace Wetware.Rpc.Hooks;

/// <summary>The continuations that await one answer. Safe for concurrent use.</summary>
internal struct Continuations
{
    private static readonly Action s_taken = static () => { };

    private Action? _waiting;

    /// <summary>The registered continuations; null if there are none.</summary>
    public readonly Action? Waiting => Volatile.Read(in _waiting);

    /// <summary>
    /// Whether a value of <see cref="Waiting"/> means that no more continuations are accepted, because the answer has arrived or was
    /// disposed.
    /// </summary>
    public static bool IsTaken(Action? waiting) => ReferenceEquals(waiting, s_taken);

    /// <summary>Adds a continuation.</summary>
    /// <param name="continuation">The code.</param>
    /// <param name="before">The value of <c>Waiting</c> that the caller read.</param>
    /// <returns>False if <c>Waiting</c> has changed since then.</returns>
    public bool TryAdd(Action continuation, Action? before) =>
        ReferenceEquals(Interlocked.CompareExchange(ref _waiting, before + continuation, before), before);

    /// <summary>Removes and returns the registered continuations; null if there are none. Later continuations are refused.</summary>
    public Action? Take() => Interlocked.Exchange(ref _waiting, s_taken);

    /// <summary>
    /// Runs a single continuation on this thread. Uses the thread pool instead if <c>isElsewhere</c> is set, if there are several
    /// continuations, or if the stack is deep.
    /// </summary>
    public static void Run(Action? continuations, bool isElsewhere)
    {
        if (continuations is null)
        {
            return;
        }

        if (isElsewhere || !continuations.HasSingleTarget || !Nesting.TryEnter())
        {
            // Queue each continuation separately, so that one that blocks does not delay the others.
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
