using System.Collections;
using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Wetware.Protocol.Health;

namespace Wetware.Client.Hosting;

/// <summary>
/// Chooses the queue that is injected without a key, and reports the code that asks for one where several fit. A dead-letter queue has the
/// type of its source, and is never the choice beside it.
/// </summary>
internal sealed class QueueChoice : IHostedLifecycleService
{
    private readonly IServiceProvider _services;
    private readonly ILookup<Type, Declared> _queues;
    private volatile HealthCondition? _condition;

    private QueueChoice(IServiceProvider services)
    {
        _services = services;
        _queues = services.GetServices<Declared>().ToLookup(static queue => queue.Service);
        services.GetRequiredService<ApplicationConditions>().Add(() => _condition);
    }

    public static void AddTo(IServiceCollection services)
    {
        services.TryAddSingleton(static provider => new QueueChoice(provider));
        services.AddHostedService(static provider => provider.GetRequiredService<QueueChoice>());
    }

    /// <exception cref="InvalidOperationException">Several queues fit.</exception>
    public string NameOf(Type service)
    {
        var all = _queues[service].ToArray();
        if (Array.FindAll(all, queue => !Array.Exists(all, source => source.DeadLetters == queue.Name)) is [var only])
        {
            return only.Name;
        }

        var names = Array.ConvertAll(all, static queue => queue.Name);
        var problem = $"the queues '{string.Join("', '", names)}' have the same type; choose one with [FromKeyedServices(\"{names[0]}\")]";
        _condition = new(ConditionKind.QueueNotAsDeclared, new(default, names[0]), problem)
        {
            Severity = ConditionSeverity.Warning,
            Remedy = "inject the queue by its name",
        };
        throw new InvalidOperationException(problem);
    }

    /// <summary>Resolves the queues of the web endpoints, which exist only now. Otherwise, their first request would find the mistake.</summary>
    public Task StartedAsync(CancellationToken cancellationToken)
    {
        var parameters = _queues.Any(static same => same.Skip(1).Any()) ? EndpointParameters() : [];
        foreach (
            var parameter in parameters.Where(one =>
                _queues.Contains(one.ParameterType) && !one.IsDefined(typeof(FromKeyedServicesAttribute))
            )
        )
        {
            try
            {
                using var scope = _services.CreateScope();
                _ = scope.ServiceProvider.GetService(parameter.ParameterType);
            }
            catch (InvalidOperationException failure)
            {
                StartCheck.Suspect(_services, $"an endpoint cannot get its parameter '{parameter.Name}': {failure.Message}");
            }
        }

        return Task.CompletedTask;
    }

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>The parameters of minimal APIs. This package does not depend on ASP.NET Core, so it finds them by reflection.</summary>
    private IEnumerable<ParameterInfo> EndpointParameters()
    {
        var endpoints = Type.GetType("Microsoft.AspNetCore.Routing.EndpointDataSource, Microsoft.AspNetCore.Routing")
            ?.GetProperty("Endpoints");
        var metadata = Type.GetType("Microsoft.AspNetCore.Http.Endpoint, Microsoft.AspNetCore.Http.Abstractions")?.GetProperty("Metadata");
        if (endpoints is null || metadata is null || _services.GetService(endpoints.DeclaringType!) is not { } source)
        {
            return [];
        }

        return from object endpoint in (IEnumerable)endpoints.GetValue(source)!
            from method in ((IEnumerable)metadata.GetValue(endpoint)!).OfType<MethodInfo>()
            from parameter in method.GetParameters()
            select parameter;
    }

    /// <summary>A declared queue, with the type by which it is injected.</summary>
    public sealed record Declared(string Name, Type Service, string? DeadLetters);
}
