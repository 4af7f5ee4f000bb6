using System.Runtime.CompilerServices;

namespace Wetware.Core.Threading;

/// <summary>Allocation-free ways to wait for value tasks.</summary>
internal static class ValueTaskWaits
{
    /// <summary>
    /// Waits for work, or until a token is canceled. After a cancellation, the work keeps running, so buffers that it uses must not be
    /// reused.
    /// </summary>
    /// <exception cref="OperationCanceledException">The token was canceled first.</exception>
    public static ValueTask<T> WaitAsync<T>(this ValueTask<T> work, CancellationToken cancellationToken) =>
        !cancellationToken.CanBeCanceled || work.IsCompleted ? work : Pool<Race<T>>.Rent().Start(work, cancellationToken);

    /// <summary>
    /// Lets a task run without a waiter ("fire and forget"). When it completes, its result is taken, so that a pooled task returns to its
    /// pool. An exception is reported, not thrown.
    /// </summary>
    public static void Forget(this ValueTask work) => Pool<Forgotten>.Rent().Start(work);

    private sealed class Forgotten
    {
        private readonly GuardedContinuation _onDone;
        private ConfiguredValueTaskAwaitable.ConfiguredValueTaskAwaiter _work;

        public Forgotten() => _onDone = new(Guard.Unowned, OnDone);

        public void Start(ValueTask work)
        {
            _work = work.ConfigureAwait(false).GetAwaiter();
            if (_work.IsCompleted)
            {
                OnDone();
            }
            else
            {
                _onDone.RunAfter(_work);
            }
        }

        private void OnDone()
        {
            (var work, _work) = (_work, default);
            Pool<Forgotten>.Return(this);
            work.GetResult();
        }
    }

    private sealed class Race<T> : Completion<T>
    {
        private static readonly GuardedCancellation<Race<T>> s_onCanceled = new(Guard.Unowned, static (race, token) =>
            race.OnCanceled(token)
        );

        private readonly GuardedContinuation _onDone;
        private ConfiguredValueTaskAwaitable<T>.ConfiguredValueTaskAwaiter _work;
        private CancellationTokenRegistration _registration;
        private bool _isDecided;
        private bool _isReusable;

        public Race() => _onDone = new(Guard.Unowned, OnDone);

        public ValueTask<T> Start(ValueTask<T> work, CancellationToken cancellationToken)
        {
            var task = Task;
            (_work, _isDecided, _isReusable) = (work.ConfigureAwait(false).GetAwaiter(), false, false);
            _registration = s_onCanceled.Register(this, cancellationToken);
            _onDone.RunAfter(_work);
            return task;
        }

        protected override void Consumed()
        {
            if (_isReusable)
            {
                (_work, _registration) = (default, default);
                Pool<Race<T>>.Return(this);
            }
        }

        private void OnCanceled(CancellationToken token)
        {
            if (!Interlocked.Exchange(ref _isDecided, true))
            {
                SetException(new OperationCanceledException(token));
                ResumeOnPool();
            }
        }

        private void OnDone()
        {
            if (Interlocked.Exchange(ref _isDecided, true))
            {
                return;
            }

            // The object is reused only if the cancellation callback can no longer run. Otherwise it could cancel the next use.
            _isReusable = _registration.Unregister();
            try
            {
                SetResult(_work.GetResult());
            }
#pragma warning disable CA1031 // The waiter gets it.
            catch (Exception failure)
#pragma warning restore CA1031
            {
                SetException(failure);
            }

            Resume();
        }
    }
}
