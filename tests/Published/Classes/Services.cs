using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Net.Http.Json;
using System.Text.Json;
using System.Text.RegularExpressions;
using System.Threading.Channels;
using FluentValidation;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Polly;
using Wetware.Linearizability;

/// <summary>Correct classes with the dependencies of an ordinary service.</summary>
public static class Services
{
    private static readonly ActivitySource s_traces = new("shop");
    private static readonly Counter<int> s_lookups = new Meter("shop").CreateCounter<int>("lookups");

    public static FuzzSummary ConsoleLogging() =>
        Carts.ExploreAtLength(() =>
        {
            var factory = LoggerFactory.Create(logging => logging.AddConsole());
            var log = factory.CreateLogger<Cart>();
            return new(
                item =>
                {
                    using var scope = log.BeginScope("Item {Item}", item);
                    log.LogDebug("Pricing {Item}", item);
                    return 2;
                },
                factory
            );
        });

    public static FuzzSummary SerilogLogging() =>
        Carts.Explore(() =>
        {
            var log = new Serilog.LoggerConfiguration().Enrich.FromLogContext().CreateLogger();
            return new(
                item =>
                {
                    log.Information("Pricing {@Item}", new Product { Name = item });
                    return 2;
                },
                log
            );
        });

    public static FuzzSummary BoundOptions() =>
        Carts.Explore(() =>
        {
            var settings = new ConfigurationBuilder().AddInMemoryCollection([new("Price", "2")]).Build();
            var services = new ServiceCollection()
                .AddOptions<Product>()
                .Bind(settings)
                .ValidateDataAnnotations()
                .Services.BuildServiceProvider();
            var options = services.GetRequiredService<IOptionsMonitor<Product>>();
            return new(_ => options.CurrentValue.Price, services);
        });

    public static FuzzSummary ScopedServices() =>
        Carts.ExploreAtLength(() =>
        {
            var services = new ServiceCollection().AddLogging().AddScoped<Product>().BuildServiceProvider();
            return new(
                _ =>
                {
                    using var scope = services.CreateScope();
                    return scope.ServiceProvider.GetRequiredService<Product>().Price;
                },
                services
            );
        });

    public static FuzzSummary GenericHost() =>
        Carts.Explore(() =>
        {
            var builder = Host.CreateApplicationBuilder();
            builder.Services.AddSingleton<Product>();
            var host = builder.Build();
            return new(_ => host.Services.GetRequiredService<Product>().Price, host);
        });

    public static FuzzSummary HttpJson() =>
        Carts.Explore(() =>
        {
            var http = new HttpClient(new FakeShop());
            return new(item => AskAsync(http, item), http);
        });

    public static FuzzSummary HttpClientFactory() =>
        Carts.Explore(() =>
        {
            var services = new ServiceCollection()
                .AddHttpClient("shop")
                .ConfigurePrimaryHttpMessageHandler(() => new FakeShop())
                .Services.BuildServiceProvider();
            var factory = services.GetRequiredService<IHttpClientFactory>();
            return new(item => AskAsync(factory.CreateClient("shop"), item), services);
        });

    public static FuzzSummary PollyPipeline() =>
        Carts.Explore(() =>
        {
            var pipeline = new ResiliencePipelineBuilder().AddRetry(new()).AddTimeout(TimeSpan.FromSeconds(10)).Build();
            return new(_ =>
            {
                var attempts = 0;
                return pipeline.ExecuteAsync(_ => ++attempts < 2 ? throw new IOException() : ValueTask.FromResult(2)).AsTask();
            });
        });

    public static FuzzSummary EntityFrameworkInMemory() =>
        Carts.Explore(() => Stored(new DbContextOptionsBuilder().UseInMemoryDatabase($"{Guid.NewGuid()}").Options, null));

    public static FuzzSummary EntityFrameworkSqlite() =>
        Carts.Explore(() =>
        {
            var connection = new SqliteConnection("Data Source=:memory:");
            connection.Open();
            return Stored(new DbContextOptionsBuilder().UseSqlite(connection).Options, connection);
        });

    public static FuzzSummary ExpiringCache() =>
        Carts.Explore(() =>
        {
            var cache = new MemoryCache(new MemoryCacheOptions());
            return new(item => cache.GetOrCreate(item, _ => 2, new() { SlidingExpiration = TimeSpan.FromMinutes(5) }), cache);
        });

    public static FuzzSummary HybridCaching() =>
        Carts.ExploreAtLength(() =>
        {
            var services = new ServiceCollection().AddLogging().AddHybridCache().Services.BuildServiceProvider();
            var cache = services.GetRequiredService<HybridCache>();
            return new(item => cache.GetOrCreateAsync($"price of {item.Length}", _ => ValueTask.FromResult(2)).AsTask(), services);
        });

    public static FuzzSummary Telemetry() =>
        Carts.Explore(() =>
            new(item =>
            {
                using var activity = s_traces.StartActivity("price")?.SetTag("item", item);
                s_lookups.Add(1);
                return 2;
            })
        );

    public static FuzzSummary JsonAndRegex() =>
        Carts.Explore(() =>
        {
            var (options, digits) = (new JsonSerializerOptions(JsonSerializerDefaults.Web), new Regex(@"\d+", RegexOptions.Compiled));
            return new(item => digits.Count(JsonSerializer.Serialize(new Product { Name = item }, options)));
        });

    public static FuzzSummary Validation() =>
        Carts.Explore(() =>
        {
            var validator = new InlineValidator<Product>();
            validator.RuleFor(product => product.Name).EmailAddress();
            return new(item => validator.Validate(new Product { Name = item }).Errors.Count);
        });

    public static FuzzSummary ChannelWorker() =>
        Carts.Explore(() =>
        {
            var requests = Channel.CreateBounded<TaskCompletionSource<int>>(1);
            _ = Task.Run(async () =>
            {
                await foreach (var request in requests.Reader.ReadAllAsync())
                {
                    request.SetResult(2);
                }
            });
            return new(async _ =>
            {
                var reply = new TaskCompletionSource<int>(TaskCreationOptions.RunContinuationsAsynchronously);
                await requests.Writer.WriteAsync(reply);
                return await reply.Task;
            });
        });

    private static async Task<int> AskAsync(HttpClient http, string item) =>
        (await http.GetFromJsonAsync<Product>($"http://localhost/{item}"))!.Price;

    private static Cart Stored(DbContextOptions options, IDisposable? connection)
    {
        using var first = new Shop(options);
        first.Database.EnsureCreated();
        var gate = new SemaphoreSlim(1);
        return new(
            async item =>
            {
                await gate.WaitAsync();
                try
                {
                    await using var shop = new Shop(options);
                    var product = await shop.Products.SingleOrDefaultAsync(one => one.Name == item)
                        ?? shop.Add(new Product { Name = item }).Entity;
                    await shop.SaveChangesAsync();
                    return product.Price;
                }
                finally
                {
                    gate.Release();
                }
            },
            connection
        );
    }

    public sealed class Product
    {
        public int Id { get; set; }

        public string Name { get; set; } = "";

        public int Price { get; set; } = 2;
    }

    internal sealed class Shop(DbContextOptions options) : DbContext(options)
    {
        public DbSet<Product> Products => Set<Product>();
    }

    private sealed class FakeShop : HttpMessageHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            await Task.Yield();
            return new() { Content = JsonContent.Create(new Product()) };
        }
    }
}
