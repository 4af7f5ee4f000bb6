using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Wetware.Core;
using Wetware.Core.Text;

namespace Wetware.Client.Hosting;

/// <summary>
/// The node or client that provides a host's session. It starts before all other hosted services and stops after them, so that they can
/// use the session in their own start and drain in their own stop, whatever the order of registration.
/// </summary>
/// <param name="lifetime">Tells when the host begins to stop.</param>
internal abstract class HostedConnection(IHostApplicationLifetime lifetime) : IHostedLifecycleService, IAsyncDisposable
{
    /// <summary>How long a call waits for the start of the host, before the connection starts without it.</summary>
    private static readonly TimeSpan s_hostPatience = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private volatile Task? _start;
    private int _isAwaited;

    /// <summary>Why the node or client has ended for good; null if it runs, starts or restarts.</summary>
    protected abstract string? EndReason { get; }

    /// <summary>Whether the options of the node or client ask for errors instead of warnings.</summary>
    protected abstract bool IsStrict { get; }

    /// <summary>
    /// Returns a function that reads the strict option of a host. A node's options are not created before its start unless it is called,
    /// and it still works while the services are disposed.
    /// </summary>
    public static Func<bool> StrictOptionOf(IServiceProvider provider)
    {
        var connection = provider.GetService<Marker>()?.Resolve(provider);
        return () => connection?.IsStrict ?? IsConfiguredStrict(provider);
    }

    /// <summary>Reads the strict option of a host that has no node, and so binds no section of options.</summary>
    /// <exception cref="WetwareOptionsException">The value is not a Boolean.</exception>
    public static bool IsConfiguredStrict(IServiceProvider provider)
    {
        const string Key = "Wetware:Strict";
        return provider.GetService<IConfiguration>()?[Key] is [_, ..] text
            && (BooleanText.Find(text) ?? throw new WetwareOptionsException($"{Key} must be true or false, not '{text}'"));
    }

    /// <summary>Adds a connection to a host, with its checks for readiness, traffic and liveness.</summary>
    /// <param name="services">The host's services.</param>
    /// <param name="isNode">Whether it is a node.</param>
    /// <param name="name">The name of the readiness check. The other two checks append "-traffic" and "-live" to it.</param>
    /// <param name="create">Creates the node or client, which must not do I/O before its start.</param>
    /// <exception cref="InvalidOperationException">The host already has a node or a client.</exception>
    public static void Register<T>(IServiceCollection services, bool isNode, string name, Func<IServiceProvider, T> create)
        where T : HostedConnection
    {
        if (services.FirstOrDefault(static one => one.ServiceType == typeof(Marker))?.ImplementationInstance is Marker first)
        {
            throw new InvalidOperationException(
                (first.IsNode, isNode) switch
                {
                    (true, true) => "AddWetware was already called: a host runs one node. Start further nodes with WetwareNode.StartAsync",
                    (true, false) => "AddWetware was already called: use the node's own session instead of a client",
                    (false, true) =>
                        "AddWetwareClient was already called: its session would conflict with the node's. Use WetwareClient.ConnectAsync",
                    _ => "AddWetwareClient was already called. Connect to further clusters with WetwareClient.ConnectAsync",
                }
            );
        }

        services.AddSingleton(new Marker(isNode, static provider => provider.GetRequiredService<T>()));
        services.AddSingleton(create);
        ApplicationConditions.AddTo(services);
        AddClients(services);
        services.AddHostedService(static provider => provider.GetRequiredService<T>());
        services
            .AddHealthChecks()
            .Add(new(name, static provider => new Check(provider.GetRequiredService<T>().CheckReady), null, ["ready"]))
            .Add(new(name + "-traffic", static provider => new Check(provider.GetRequiredService<T>().CheckServing), null, ["traffic"]))
            .Add(new(name + "-live", static provider => new Check(provider.GetRequiredService<T>().CheckLive), null, ["live"]));
    }

    public Task StartingAsync(CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            return _start ??= OpenAsync(cancellationToken);
        }
    }

    /// <remarks>
    /// Starts the connection for callers that use only <see cref="IHostedService"/>, and so never call <c>StartingAsync</c>.
    /// </remarks>
    public Task StartAsync(CancellationToken cancellationToken) => StartingAsync(cancellationToken);

    public virtual Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public virtual Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public abstract Task StoppedAsync(CancellationToken cancellationToken);

    public abstract ValueTask DisposeAsync();

    /// <summary>
    /// Called when a call waits for the connection. A program that awaits a publish between <c>Build</c> and <c>Run</c> never reaches the
    /// start of its host. So unless that start follows in a moment, the connection starts by itself.
    /// </summary>
    protected void StartSoon()
    {
        if (_start is null && Interlocked.Exchange(ref _isAwaited, 1) == 0)
        {
            _ = StartLateAsync();
        }

        async Task StartLateAsync()
        {
            // The node's background work does not belong to the trace of this caller.
            System.Diagnostics.Activity.Current = null;
            await Task.Delay(s_hostPatience, CancellationToken.None).ConfigureAwait(false);
            if (EndReason is null)
            {
                // The start of the host gets the same task, and throws its failure.
                await StartingAsync(CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    /// <summary>Starts the node or client. Does not fail because the cluster is down.</summary>
    protected abstract Task OpenAsync(CancellationToken cancellationToken);

    /// <summary>Checks whether writes can commit.</summary>
    protected abstract HealthCheckResult CheckTraffic();

    /// <summary>Checks whether writes can commit, and also whether a rollout may stop the next instance of the application.</summary>
    protected virtual HealthCheckResult CheckRollout() => CheckTraffic();

    /// <summary>
    /// Registers the client interfaces as defaults. An application can register its own first: a client of another placement group (shard),
    /// or a fake.
    /// </summary>
    private static void AddClients(IServiceCollection services)
    {
        services.TryAddSingleton<IQueueClient>(static provider => provider.GetService<QueueClient>() ?? SessionOf(provider).Queues);
        services.TryAddSingleton<IKeyClient>(static provider => provider.GetService<KeyClient>() ?? SessionOf(provider).Keys);
        services.TryAddSingleton<ILockClient>(static provider => provider.GetService<LockClient>() ?? SessionOf(provider).Locks);
        services.TryAddSingleton<IMachineClient>(static provider => SessionOf(provider).Machines);

        static WetwareSession SessionOf(IServiceProvider provider) => provider.GetRequiredService<WetwareSession>();
    }

    private HealthCheckResult CheckReady() => CheckStopping() ?? CheckRollout();

    private HealthCheckResult CheckServing() => CheckStopping() ?? CheckTraffic();

    private HealthCheckResult? CheckStopping() =>
        (EndReason ?? (lifetime.ApplicationStopping.IsCancellationRequested ? "the host is stopping" : null)) is { } why
            ? HealthCheckResult.Unhealthy(why)
            : null;

    /// <summary>
    /// The liveness check. A lost quorum does not fail it, because a restart of the process would not bring the quorum back.
    /// </summary>
    private HealthCheckResult CheckLive() => EndReason is { } why ? HealthCheckResult.Unhealthy(why) : HealthCheckResult.Healthy();

    private sealed record Marker(bool IsNode, Func<IServiceProvider, HostedConnection> Resolve);

    private sealed class Check(Func<HealthCheckResult> check) : IHealthCheck
    {
        public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
        {
            var result = check();
            var status = result.Status == HealthStatus.Unhealthy ? context.Registration?.FailureStatus ?? result.Status : result.Status;
            return Task.FromResult(new HealthCheckResult(status, result.Description, result.Exception, result.Data));
        }
    }
}
