using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host;
using Wetware.Host.Membership.Boot;
using Wetware.Wasmtime;

namespace Wetware.Samples.Scheduler;

/// <summary>A node of the cluster, its workers, and the REST interface.</summary>
internal sealed class SchedulerNode : IAsyncDisposable
{
    private static readonly TimeSpan s_burial = TimeSpan.FromSeconds(1);
    private readonly WebApplication _app;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _workers;

    private SchedulerNode(WetwareNode node, WebApplication app, TaskBook book, SchedulerOptions options)
    {
        Node = node;
        _app = app;
        var worker = new Worker(book, node.Session, node.Tokens, options.Lease, app.Services.GetRequiredService<ILogger<Worker>>());
        var workers = Enumerable
            .Range(0, options.Workers)
            .Select(_ => worker.RunAsync(_stop.Token))
            .Append(BuryAsync(book, _stop.Token))
            .Concat(options.Workers > 0 ? [worker.PrepareAsync(_stop.Token)] : [])
            .ToArray();
        _workers = Task.WhenAll(workers);
        Completion = EndAsync(workers);
    }

    /// <summary>Completes when the process is asked to stop. Fails if the node or a worker has failed.</summary>
    public Task Completion { get; }

    /// <summary>The node.</summary>
    public WetwareNode Node { get; }

    /// <summary>Where REST is served.</summary>
    public Uri Url => new(_app.Urls.First());

    /// <summary>Starts all parts. When this method returns, tasks can be submitted.</summary>
    public static async Task<SchedulerNode> StartAsync(SchedulerOptions options, ILoggerFactory? logs, CancellationToken cancellationToken)
    {
        Limits.Check();
        var node = await WetwareNode
            .StartAsync(
                WetwareOptions.Default with
                {
                    DataFolder = options.DataFolder,
                    SecretFile = options.SecretFile,
                    Authority = options.Authority,
                    Open = options.IsOpen,
                    PolicyFile = options.PolicyFile,
                    Listen = [options.Listen],
                    Join = options.Dial.IsNone ? options.Join : await FindGatewayAsync(options, cancellationToken).ConfigureAwait(false),
                    Discover = options is { Dial.IsNone: true, Discover: { } place } ? [place] : [],
                    // Nodes started with --dial are workers, which come and go. They get no vote, so that the quorum does not depend on
                    // them.
                    Votes = options.Dial.IsNone,
                    Processes = new() { Engines = [new WasmtimeEngine()] },
                },
                logs,
                cancellationToken
            )
            .ConfigureAwait(false);
        WebApplication? app = null;
        try
        {
            var book = await TaskBook.OpenAsync(node.Session, cancellationToken).ConfigureAwait(false);
            app = NewApp(options.Urls, book, options.Authority is null ? null : node.Tokens);
            await app.StartAsync(cancellationToken).ConfigureAwait(false);
            return new SchedulerNode(node, app, book, options);
        }
        catch
        {
            if (app is not null)
            {
                await app.DisposeAsync().ConfigureAwait(false);
            }

            await node.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Stops accepting requests, returns the workers' unfinished runs to the queue, and stops the node.</summary>
    public async ValueTask DisposeAsync()
    {
        await _app.StopAsync().ConfigureAwait(false);
        await _stop.CancelAsync().ConfigureAwait(false);
        await _workers.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _app.DisposeAsync().ConfigureAwait(false);
        await Node.DisposeAsync().ConfigureAwait(false);
        _stop.Dispose();
    }

    /// <summary>
    /// Finds the addresses of the gateway, the node that <c>--dial</c> names. Other nodes may answer a search first, so it is repeated.
    /// </summary>
    private static async Task<IReadOnlyList<string>> FindGatewayAsync(SchedulerOptions options, CancellationToken cancellationToken)
    {
        const int SearchesMax = 20;
        var client = WetwareClientOptions.Default with
        {
            Timeout = TimeSpan.FromSeconds(30),
            SecretFile = options.SecretFile,
            IdentityFile = options.Authority is null ? null : Path.Combine(options.DataFolder, "identity.pem"),
        };
        for (var search = 0; search < SearchesMax; search++)
        {
            var found = await BootFinder.FindAsync([options.Discover!], client, cancellationToken).ConfigureAwait(false);
            if (found.Where(address => address.EndsWith($"/{options.Dial}", StringComparison.Ordinal)).ToArray() is [_, ..] gateway)
            {
                return gateway;
            }
        }

        throw new WetwareException(
            $"nodes answer at {options.Discover}, but {options.Dial} does not; use the peer that the gateway printed"
        );
    }

    private async Task EndAsync(Task[] workers)
    {
        var asked = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var signal = _app.Lifetime.ApplicationStopping.Register(asked.SetResult).ConfigureAwait(false);
        await (await Task.WhenAny([asked.Task, Node.Completion, .. workers]).ConfigureAwait(false)).ConfigureAwait(false);
    }

    /// <summary>
    /// Every second, records as lost the runs that have used up their attempts because their workers died, and removes them from the queue.
    /// Every node tries this, and the first one succeeds.
    /// </summary>
    private static async Task BuryAsync(TaskBook book, CancellationToken stop)
    {
        using var timer = new PeriodicTimer(s_burial);
        try
        {
            while (await timer.WaitForNextTickAsync(stop).ConfigureAwait(false))
            {
                try
                {
                    await book.BuryAsync(stop).ConfigureAwait(false);
                }
                catch (WetwareException)
                {
                    // There is no quorum now. The next tick tries again, and the workers log the reason.
                }
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The scheduler was asked to stop.
        }
    }

    private static WebApplication NewApp(string urls, TaskBook book, BearerTokens? guard)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.SetMinimumLevel(LogLevel.Warning);
        builder
            .WebHost.UseUrls(urls)
            .ConfigureKestrel(static kestrel => kestrel.Limits.MaxRequestBodySize = Limits.ProgramBytesMax + Limits.FieldsBytesMax);
        var app = builder.Build();
        new TaskApi(book, guard, TimeProvider.System).Map(app);
        return app;
    }
}
