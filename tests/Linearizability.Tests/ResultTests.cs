using System.Collections.Concurrent;
using System.Net;
using System.Runtime.CompilerServices;
using System.Security.Claims;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.FSharp.Control;
using static Wetware.Linearizability.Tests.Classes;

namespace Wetware.Linearizability.Tests;

/// <summary>A result is compared by what its caller can see, and a pass lists what it has left out.</summary>
public sealed class ResultTests
{
    private static readonly Dictionary<string, Func<int, object>> s_shows = new(StringComparer.Ordinal)
    {
        ["response"] = static number => new HttpResponseMessage((HttpStatusCode)(200 + number)),
        ["body"] = static number => new StringContent($"{number}"),
        ["identity"] = static number => new ClaimsIdentity([new("n", $"{number}")]),
        ["stream"] = static number => new MemoryStream(BitConverter.GetBytes(number)),
        ["box"] = static number => new StrongBox<int>(number),
        ["text"] = static number => new StringBuilder().Append(number),
        ["json"] = static number => new JsonObject { ["n"] = number },
        ["stamped"] = static number => (Guid.NewGuid(), DateTime.UtcNow, number),
        ["task in a task"] = static number => Task.FromResult(LaterAsync(number)),
        ["configured task"] = static number => LaterAsync(number).ConfigureAwait(false),
        ["configured value task"] = static number => new ValueTask<int>(LaterAsync(number)).ConfigureAwait(false),
        ["own awaitable"] = static number => new Promise(LaterAsync(number)),
        ["async of F#"] = static number => FSharpAsync.AwaitTask(LaterAsync(number)),
        ["asynchronous stream"] = static number => AsyncEnumerable.Repeat(number, 2),
        ["configured stream"] = static number => AsyncEnumerable.Repeat(number, 2).ConfigureAwait(false),
        ["asynchronous enumerator"] = static number => AsyncEnumerable.Repeat(number, 2).GetAsyncEnumerator(),
        ["enumerator"] = static number => new List<int> { number }.GetEnumerator(),
        ["own enumerable"] = static number => new Lazily(() => number),
        ["awaitable by extension"] = static number => (LaterAsync(number), LaterAsync(0)),
    };

    public static TheoryData<string> Shows => [.. s_shows.Keys];

    [Theory]
    [MemberData(nameof(Shows))]
    [Long]
    public void A_repeated_number_is_found_however_it_is_shown(string show)
    {
        Fails(TestOf(isLocked: false));
        Assert.InRange(Assert.Single(Passes(TestOf(isLocked: true)).Operations).DistinctResults, 4, 1_000);

        Linearizable<Till> TestOf(bool isLocked) =>
            Linearizable.Of(() => new Till(isLocked)).Operation(till => s_shows[show](till.Pay(1).Number));
    }

    [Fact]
    public void A_result_may_spin_until_a_preempted_thread_goes_on() =>
        Classes.Passes(
            Linearizable
                .Of(static () => new ConcurrentBag<int>())
                .Operation(static bag =>
                {
                    bag.Add(1);
                    return bag;
                }),
            Classes.Brief with
            {
                Programs = 100,
            }
        );

    [Fact]
    public void The_parts_of_a_result_that_do_not_change_are_compared()
    {
        Assert.Contains("which differs in Number", Fails(TestOf(isLocked: false)), StringComparison.Ordinal);
        var summary = Passes(TestOf(isLocked: true));
        Assert.Equal("Customer.Points while other threads could change it", Assert.Single(summary.Operations).LeftOut[0]);
        Assert.Matches(
            @"\ncompared: Pay\(1\): \d+ distinct results in \d+ calls\nunchecked: in the results of Pay\(1\): Cu",
            summary.ToString()
        );
        Assert.Throws<LinearizabilityException>(() => Passes(TestOf(isLocked: true), Brief with { Rejects = GapKinds.UncomparedResult }));

        static Linearizable<Till> TestOf(bool isLocked) => Linearizable.Of(() => new Till(isLocked)).Operation(till => till.Pay(1));
    }

    [Fact]
    public void An_entity_is_compared_after_all_threads_have_ended()
    {
        Assert.Contains("which differs in OnHand", Fails(TestOf(isLocked: false)), StringComparison.Ordinal);
        Passes(TestOf(isLocked: true));

        static Linearizable<Stock> TestOf(bool isLocked) =>
            Linearizable.Of(() => new Stock(isLocked)).Operation(stock => stock.Receive()).Operation(stock => stock.Get());
    }

    [Fact]
    public void So_is_a_collection_that_the_class_goes_on_changing()
    {
        var votes = Linearizable.Of(static () => new ConcurrentDictionary<bool, int>()).Operation(static all => all);
        Fails(
            votes.Operation(static all =>
            {
                all[true] = all.GetValueOrDefault(true) + 1;
            })
        );
        Passes(
            votes.Operation(static all =>
            {
                all.AddOrUpdate(true, 1, static (_, old) => old + 1);
            })
        );
    }

    [Fact]
    public void An_object_that_is_created_twice_shows_within_a_result()
    {
        var holder = Linearizable.Of(static () => new Customer?[1]);
        Assert.Contains(
            "the same object as call 1 in Customer",
            Fails(holder.Operation(static all => new Receipt(0, all[0] ??= new()))),
            StringComparison.Ordinal
        );
        Passes(holder.Operation(static all => new Receipt(0, LazyInitializer.EnsureInitialized(ref all[0], static () => new()))));
    }

    [Fact]
    public void What_shows_nothing_fails_until_it_is_accepted()
    {
        var counts = Linearizable.Of(static () => new int[1]);
        Assert.Contains(
            "no operation returns a value",
            GapOf(
                counts.Operation(static all =>
                {
                    Interlocked.Increment(ref all[0]);
                })
            ),
            StringComparison.Ordinal
        );
        Assert.Contains(
            "the content of a Func",
            GapOf(counts.Operation(static all => Constant(Interlocked.Increment(ref all[0])))),
            StringComparison.Ordinal
        );
        Assert.Contains(
            "threw IndexOutOfRangeException",
            GapOf(counts.Operation(static all => all[Interlocked.Increment(ref all[0])])),
            StringComparison.Ordinal
        );

        static Func<int> Constant(int number) => () => number;

        static string GapOf(Linearizable<int[]> test) =>
            Assert.Single(Passes(test, Brief with { Accepts = AdviceOf(Fails(test, Brief)) }).Unchecked).Name;
    }

    [Fact]
    public void Whether_a_call_returns_is_the_result_of_a_signal() =>
        Assert.Empty(
            Passes(
                Linearizable
                    .Of(static () => new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously))
                    .Operation(static signal =>
                    {
                        signal.TrySetResult();
                    })
                    .Operation(static async signal => await signal.Task)
            ).Unchecked
        );

    [Fact]
    public void All_cancellations_are_one_result() =>
        Passes(
            Linearizable
                .Of(static () => new CancellationTokenSource())
                .Operation(static source => source.Cancel())
                .Operation(static async source =>
                {
                    source.Token.ThrowIfCancellationRequested();
                    await Task.Delay(100, source.Token);
                })
        );

    [Fact]
    public void A_part_of_FSharp_that_escapes_the_scheduler_is_refused_by_name()
    {
        var test = Linearizable.Of(static () => new object()).Operation(static _ => FSharpAsync.Sleep(60_000));
        Assert.StartsWith(
            "F#'s Async.Sleep at ResultTests.cs",
            Assert.Throws<NotSupportedException>(() => Passes(test)).Message,
            StringComparison.Ordinal
        );
    }

    private static async Task<int> LaterAsync(int number)
    {
        await Task.Yield();
        return number;
    }

    private sealed class Promise(Task<int> task)
    {
        public TaskAwaiter<int> GetAwaiter() => task.GetAwaiter();
    }

    private sealed class Lazily(Func<int> item)
    {
        public IEnumerator<int> GetEnumerator()
        {
            yield return item();
        }
    }

    private sealed class Customer
    {
        private int _points;

        public int Points => Volatile.Read(ref _points);

        public void Add(int points) => Interlocked.Add(ref _points, points);
    }

    private sealed record Receipt(int Number, Customer Customer);

    private sealed class Till(bool isLocked)
    {
        private readonly Customer _customer = new();
        private int _receipts;

        public Receipt Pay(int amount)
        {
            _customer.Add(amount);
            return new(isLocked ? Interlocked.Increment(ref _receipts) : ++_receipts, _customer);
        }
    }

    private sealed class Product
    {
        public int OnHand { get; set; }

        /// <summary>It is true only within a call, so no run with one thread shows that it changes.</summary>
        public bool IsCounted { get; set; }
    }

    private sealed class Stock(bool isLocked)
    {
        private readonly Product _product = new();

        public Product Get() => _product;

        public void Receive() => Scenarios.Locked(isLocked ? _product : new object(), () =>
            {
                _product.IsCounted = true;
                _product.OnHand++;
                _product.IsCounted = false;
            });
    }
}
