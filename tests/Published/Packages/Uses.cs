using System.Collections.Concurrent;
using System.Globalization;
using System.Reactive.Linq;
using System.Reactive.Subjects;
using System.Runtime.Serialization;
using System.Threading.RateLimiting;
using Autofac;
using FluentValidation;
using Humanizer;
using LazyCache;
using MediatR;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.ObjectPool;
using NSubstitute;
using Polly;
using ZiggyCreatures.Caching.Fusion;

/// <summary>Two tasks use each package as its documentation allows.</summary>
public static class Uses
{
    public static Task AsyncKeyedLock()
    {
        var locks = new AsyncKeyedLock.AsyncKeyedLocker<string>();
        return ExcludesAsync(async () => await locks.LockAsync("a"));
    }

    public static Task Autofac()
    {
        var builder = new ContainerBuilder();
        builder.RegisterType<Order>().SingleInstance();
        var container = builder.Build();
        return AgreeAsync(() => container.BeginLifetimeScope().Resolve<Order>());
    }

    public static Task BitFaster()
    {
        var cache = new BitFaster.Caching.Lru.ConcurrentLru<int, Guid>(3);
        return AgreeAsync(() => cache.GetOrAdd(1, _ => Guid.NewGuid()));
    }

    public static async Task ConcurrentHashSet()
    {
        var set = new ConcurrentCollections.ConcurrentHashSet<int>();
        Check((await TwiceAsync(() => Task.FromResult(set.Add(1)))).Count(isNew => isNew) == 1);
    }

    public static Task CsvHelper() =>
        AgreeAsync(() => global::CsvHelper.CsvReader.Create(new StringReader("Id\n1\n")).GetRecords<Row>().Single().Id);

    public static async Task Disruptor()
    {
        var (disruptor, sum) = (new Disruptor.Dsl.Disruptor<Order>(() => new(), 4), new Sum());
        disruptor.HandleEventsWith(sum);
        disruptor.Start();
        await AgreeAsync(() =>
        {
            using var slot = disruptor.PublishEvent();
            return slot.Event().Id = 1;
        });
        await sum.IsTwo.Task;
        disruptor.Halt();
    }

    public static Task FluentValidation()
    {
        var validator = new InlineValidator<Order>();
        validator.RuleFor(order => order.Id).GreaterThan(0);
        return AgreeAsync(() => validator.Validate(new Order()).ToString());
    }

    public static Task Humanizer() => AgreeAsync(() => "OpenOrder".Humanize() + 12.ToWords(CultureInfo.InvariantCulture));

    /// <summary>The package keeps its logger in a static field, which each run must find as new.</summary>
    public static Task StaticFields()
    {
        Check(global::Serilog.Log.Logger is not global::Serilog.Core.Logger);
        global::Serilog.Log.Logger = new global::Serilog.LoggerConfiguration().CreateLogger();
        return AgreeAsync(() => global::Serilog.Log.Logger);
    }

    /// <summary>The package generates code, and at least the first 40 runs must still find its model empty.</summary>
    public static Task StaticFieldsOfGenerator()
    {
        var run = 1 + (AppContext.GetData(nameof(StaticFieldsOfGenerator)) as int? ?? 0);
        AppContext.SetData(nameof(StaticFieldsOfGenerator), run);
        Check(run > 40 || !ProtoBuf.Meta.RuntimeTypeModel.Default.GetTypes().GetEnumerator().MoveNext());
        return ProtobufNet();
    }

    public static Task LazyCache()
    {
        var cache = new CachingService(new LazyCache.Providers.MemoryCacheProvider(new MemoryCache(new MemoryCacheOptions())));
        return AgreeAsync(() => cache.GetOrAddAsync("a", _ => Task.Run(Guid.NewGuid), new MemoryCacheEntryOptions()));
    }

    public static Task MediatR()
    {
        var services = new ServiceCollection().AddSingleton<IRequestHandler<Order, int>, Sum>().BuildServiceProvider();
        return AgreeAsync(() => new Mediator(services).Send(new Order { Id = 1 }));
    }

    public static Task MessagePack() =>
        AgreeAsync(() => Convert.ToHexString(global::MessagePack.MessagePackSerializer.Serialize(new Order { Id = 1 })));

    public static Task MemoryCache()
    {
        var cache = new MemoryCache(new MemoryCacheOptions());
        return AgreeAsync(() => cache.GetOrCreate("a", entry => entry.SetSlidingExpiration(TimeSpan.FromSeconds(1)).Key));
    }

    public static Task DependencyInjection()
    {
        var services = new ServiceCollection().AddSingleton<Order>().BuildServiceProvider();
        return AgreeAsync(() => services.CreateScope().ServiceProvider.GetRequiredService<Order>());
    }

    public static Task Logging()
    {
        var factory = new LoggerFactory();
        return AgreeAsync(() => factory.CreateLogger("a"));
    }

    public static Task ObjectPool()
    {
        var pool = new DefaultObjectPoolProvider().CreateStringBuilderPool();
        return AgreeAsync(() =>
        {
            var builder = pool.Get();
            var text = builder.Append('a').ToString();
            pool.Return(builder);
            return text;
        });
    }

    public static Task VisualStudioThreading()
    {
        var semaphore = new Microsoft.VisualStudio.Threading.AsyncSemaphore(1);
        return ExcludesAsync(async () => await semaphore.EnterAsync());
    }

    public static Task Moq()
    {
        var mock = new Moq.Mock<IPrices>();
        mock.Setup(prices => prices.Of(1)).Returns(2);
        var prices = mock.Object;
        return AgreeAsync(() => prices.Of(1));
    }

    public static Task NewtonsoftJson() =>
        AgreeAsync(() =>
            Newtonsoft.Json.JsonConvert.DeserializeObject<Order>(Newtonsoft.Json.JsonConvert.SerializeObject(new Order()))!.Id
        );

    public static Task NitoAsyncEx()
    {
        var gate = new Nito.AsyncEx.AsyncLock();
        return ExcludesAsync(async () => await gate.LockAsync());
    }

    public static async Task NLog()
    {
        var (factory, target) = (new NLog.LogFactory(), new NLog.Targets.MemoryTarget { Layout = "${message}" });
        var configuration = new NLog.Config.LoggingConfiguration(factory);
        configuration.AddRuleForAllLevels(target);
        factory.Configuration = configuration;
        await TwiceAsync(() => factory.GetLogger("a").Info("order {Id}", 1));
        Check(target.Logs.Count == 2);
        factory.Dispose();
    }

    public static Task NodaTime() =>
        AgreeAsync(() => global::NodaTime.Text.LocalDatePattern.Iso.Parse("2025-03-01").Value.PlusMonths(1).DayOfWeek);

    public static Task NSubstitute()
    {
        var prices = Substitute.For<IPrices>();
        prices.Of(1).Returns(2);
        return AgreeAsync(() => prices.Of(1));
    }

    public static Task Polly()
    {
        var pipeline = new ResiliencePipelineBuilder().AddRetry(new()).AddCircuitBreaker(new()).Build();
        return AgreeAsync(() =>
        {
            var attempts = 0;
            return pipeline.ExecuteAsync(_ => ++attempts < 2 ? throw new IOException() : ValueTask.FromResult(attempts)).AsTask();
        });
    }

    public static Task ProtobufNet() => AgreeAsync(() => ProtoBuf.Serializer.DeepClone(new Order { Id = 1 }).Id);

    public static async Task Serilog()
    {
        var sink = new Sum();
        using var log = new Serilog.LoggerConfiguration().WriteTo.Sink(sink).CreateLogger();
        await TwiceAsync(() => log.Information("order {@Order}", new Order()));
        Check(sink.Lines.Count == 2);
    }

    public static async Task Reactive()
    {
        var (subject, seen) = (new Subject<int>(), new List<int>());
        using var subscription = subject.Synchronize().Buffer(TimeSpan.FromSeconds(1), 2).Subscribe(seen.AddRange);
        await TwiceAsync(() => subject.OnNext(1));
        subject.OnCompleted();
        Check(seen.Count == 2);
    }

    public static Task RateLimiting()
    {
        var limiter = new ConcurrencyLimiter(new() { PermitLimit = 1, QueueLimit = 2 });
        return ExcludesAsync(async () => await limiter.AcquireAsync());
    }

    public static Task YamlDotNet()
    {
        var serializer = new YamlDotNet.Serialization.SerializerBuilder().Build();
        return AgreeAsync(() => serializer.Serialize(new Order()));
    }

    public static async Task FusionCache()
    {
        using var cache = new FusionCache(new FusionCacheOptions());
        var options = new FusionCacheEntryOptions(TimeSpan.MaxValue);
        await AgreeAsync(() => cache.GetOrSetAsync<Guid>("a", (_, token) => Task.Run(Guid.NewGuid, token), default, options).AsTask());
    }

    private static Task<T[]> TwiceAsync<T>(Func<Task<T>> work) => Task.WhenAll(Task.Run(work), Task.Run(work));

    private static Task TwiceAsync(Action work) => Task.WhenAll(Task.Run(work), Task.Run(work));

    private static Task AgreeAsync<T>(Func<T> work) => AgreeAsync(() => Task.FromResult(work()));

    private static async Task AgreeAsync<T>(Func<Task<T>> work) => Check((await TwiceAsync(work)).Distinct().Count() == 1);

    private static Task ExcludesAsync(Func<Task<IDisposable>> enter)
    {
        var inside = new List<int>();
        return AgreeAsync(async () =>
        {
            using var held = await enter();
            inside.Add(1);
            await Task.Yield();
            return inside.RemoveAll(_ => true);
        });
    }

    private static void Check(bool holds)
    {
        if (!holds)
        {
            throw new InvalidOperationException("the result is wrong");
        }
    }
}

public interface IPrices
{
    int Of(int item);
}

[DataContract]
public sealed class Order : IRequest<int>
{
    [DataMember(Order = 1)]
    public int Id { get; set; }
}

/// <summary>What receives the calls of the packages.</summary>
public sealed class Sum : Disruptor.IEventHandler<Order>, IRequestHandler<Order, int>, Serilog.Core.ILogEventSink
{
    private int _sum;

    public TaskCompletionSource IsTwo { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public ConcurrentQueue<string> Lines { get; } = [];

    public void OnEvent(Order data, long sequence, bool endOfBatch) => _ = (_sum += data.Id) == 2 && IsTwo.TrySetResult();

    public Task<int> Handle(Order request, CancellationToken cancellationToken) => Task.FromResult(request.Id);

    public void Emit(Serilog.Events.LogEvent logEvent) => Lines.Enqueue(logEvent.RenderMessage(CultureInfo.InvariantCulture));
}

[CsvHelper.CsvRecord]
public sealed partial class Row
{
    public int Id { get; set; }
}
