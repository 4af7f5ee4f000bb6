using Wetware.Core.Threading;

namespace Wetware.Core.Tests;

/// <summary>Exceptions on threads where the application cannot catch them. Without a guard, each would end the test process.</summary>
public sealed class GuardTests
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(60);
    private readonly InvalidOperationException _bug = new("a bug");
    private readonly TaskCompletionSource<Exception> _failed = new();
    private readonly Guard _guard;

    public GuardTests() => _guard = new(failure => _failed.TrySetResult(failure));

    [Theory]
    [InlineData("thread")]
    [InlineData("timer")]
    [InlineData("work")]
    [InlineData("work item")]
    [InlineData("cancellation")]
    [InlineData("prepared cancellation")]
    [InlineData("continuation")]
    [InlineData("prepared continuation")]
    public async Task The_owner_gets_the_exception(string kind)
    {
        using var timeout = new CancellationTokenSource();
        using var timer = _guard.CreateTimer(TimeProvider.System, Throw);
        Action start = kind switch
        {
            "thread" => _guard.CreateThread("test", Throw).Start,
            "timer" => () => timer.Change(TimeSpan.Zero, Timeout.InfiniteTimeSpan),
            "work" => () => _guard.Queue(static test => test.Throw(), this),
            "work item" => () => Guard.Queue(new Item(_guard, Throw)),
            "cancellation" => () => _guard.Register(Throw, timeout.Token),
            "prepared cancellation" => () =>
                new GuardedCancellation<GuardTests>(_guard, static test => test.Throw()).Register(this, timeout.Token),
            "continuation" => () => _guard.ContinueAfter(Task.CompletedTask, Throw),
            _ => () => new GuardedContinuation(_guard, Throw).RunAfter(Task.CompletedTask.ConfigureAwait(false).GetAwaiter()),
        };
        start();
        timeout.CancelAfter(0);
        Assert.Same(_bug, await _failed.Task.WaitAsync(s_patience, TestContext.Current.CancellationToken));
    }

    [Fact]
    public void A_failure_without_an_owner_or_a_listener_is_written_to_standard_error()
    {
        var original = Console.Error;
        using var written = new StringWriter();
        Console.SetError(written);
        Guard.Unowned.Run(Throw);
        Console.SetError(original);
        Assert.Contains(_bug.Message, written.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void An_owner_that_cannot_fail_and_a_listener_that_throws_end_nothing()
    {
        Exception? reported = null;
        Guard.Reported += Listen;
        new Guard(static _ => throw new IOException("the log is full")).Run(Throw);
        Guard.Reported -= Listen;
        Assert.Collection(
            Assert.IsType<AggregateException>(reported).InnerExceptions,
            first => Assert.Same(_bug, first),
            static second => Assert.IsType<IOException>(second)
        );

        void Listen(Exception failure)
        {
            reported = failure;
            throw new IOException("the log is still full");
        }
    }

    [Fact]
    public void The_forms_for_hot_paths_allocate_nothing()
    {
        var runs = 0;
        IThreadPoolWorkItem item = new Item(_guard, () => runs++);
        var cancellation = new GuardedCancellation<GuardTests>(_guard, static test => test.Throw());
        var continuation = new GuardedContinuation(_guard, () => runs++);
        using var source = new CancellationTokenSource();
        Use();
        var before = GC.GetAllocatedBytesForCurrentThread();
        Use();
        Assert.Equal((before, 4), (GC.GetAllocatedBytesForCurrentThread(), runs));

        void Use()
        {
            item.Execute();
            cancellation.Register(this, source.Token).Dispose();
            continuation.RunAfter(default(Inline));
        }
    }

    private void Throw() => throw _bug;

    private sealed class Item(Guard guard, Action work) : IWorkItem
    {
        public Guard Guard => guard;

        public void Run() => work();
    }

    private readonly struct Inline : System.Runtime.CompilerServices.ICriticalNotifyCompletion
    {
        public void OnCompleted(Action continuation) => continuation();

        public void UnsafeOnCompleted(Action continuation) => continuation();
    }
}
