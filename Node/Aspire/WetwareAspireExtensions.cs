using System.Globalization;
using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Dotnet;
using Wetware.Aspire;

namespace Aspire.Hosting;

/// <summary>Runs clusters of Wetware in an AppHost.</summary>
public static class WetwareAspireExtensions
{
    /// <summary>The most members that a cluster can have.</summary>
    private const int CopiesMax = 64;

    /// <summary>
    /// Runs a project that embeds a node as a cluster on this computer, in the environment <c>Development</c>. The copies are the resources
    /// <c>NAME-1</c>, <c>NAME-2</c> and so on.
    /// </summary>
    /// <param name="builder">The AppHost.</param>
    /// <param name="name">The name of the cluster's resource.</param>
    /// <param name="path">The project's file or folder, relative to the AppHost's project, as for <c>AddDotnetProject</c>.</param>
    /// <param name="copies">Each number of copies has data of its own, because fewer copies would wait for the missing ones.</param>
    /// <param name="options">How they run; null for the defaults.</param>
    /// <exception cref="InvalidOperationException">The AppHost is being published.</exception>
    public static IResourceBuilder<WetwareClusterResource> AddWetwareCluster(
        this IDistributedApplicationBuilder builder,
        [ResourceName] string name,
        string path,
        int copies = 3,
        WetwareClusterOptions? options = null
    )
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(path);
        ArgumentOutOfRangeException.ThrowIfLessThan(copies, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(copies, CopiesMax);
        if (builder.ExecutionContext.IsPublishMode)
        {
            throw new InvalidOperationException(
                $"The cluster '{name}' is for development, and cannot be published: each copy needs a disk and a name that outlive it. "
                    + "Add it only if builder.ExecutionContext.IsRunMode, and see docs/operate/deploy.md of Wetware."
            );
        }

        options ??= new();
        var cluster = builder
            .AddResource(new WetwareClusterResource(name))
            .WithInitialState(
                new()
                {
                    ResourceType = "Wetware cluster",
                    State = KnownResourceStates.Starting,
                    Properties = [],
                }
            )
            .OnInitializeResource(AwaitCopiesAsync);
        for (var number = 1; number <= copies; number++)
        {
            var folder = Path.Combine(builder.AppHostDirectory, options.DataFolder, name, Invariant($"{number}-of-{copies}"));

            // The ports of a launch profile would be the same for all copies.
            var copy = builder.AddDotnetProject(Invariant($"{name}-{number}"), path, static one => one.ExcludeLaunchProfile = true);
            cluster.Resource.Copies.Add(copy.Resource);
            copy.WithParentRelationship(cluster)
                .WithEndpoint(name: WetwareClusterResource.Endpoint, scheme: "tcp", isProxied: false)
                .WithEnvironment("DOTNET_ENVIRONMENT", "Development")
                .WithEnvironment("Wetware__DataFolder", Path.GetFullPath(folder))
                .WithEnvironment("Wetware__Listen", WetwareClusterResource.AddressOf(copy.Resource))
                .WithEnvironment("Wetware__ExpectedNodes", Invariant($"{copies}"))
                .WithReference(cluster);
            AddRoutes(copy, options);
            options.ConfigureCopy?.Invoke(copy);
        }

        return cluster;

        static string Invariant(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
    }

    /// <summary>Gives a project the addresses of a cluster, which <c>builder.AddWetwareClient()</c> reads.</summary>
    /// <typeparam name="TClient">The kind of the client's resource. It must run on this computer, not in a container.</typeparam>
    /// <param name="builder">The client.</param>
    /// <param name="cluster">The cluster.</param>
    /// <exception cref="InvalidOperationException">The client is a container, or already has the addresses of another cluster.</exception>
    public static IResourceBuilder<TClient> WithReference<TClient>(
        this IResourceBuilder<TClient> builder,
        IResourceBuilder<WetwareClusterResource> cluster
    )
        where TClient : IResourceWithEnvironment
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(cluster);
        if (builder.Resource.IsContainer())
        {
            throw new InvalidOperationException(
                $"The container '{builder.Resource.Name}' cannot reach '{cluster.Resource.Name}', which listens on loopback."
            );
        }

        if (builder.Resource.TryGetLastAnnotation<Joined>(out var joined) && joined.Cluster != cluster.Resource)
        {
            throw new InvalidOperationException(
                $"'{builder.Resource.Name}' has the addresses of '{joined.Cluster.Name}', so it cannot also get those of '{cluster.Resource.Name}'."
            );
        }

        return builder
            .WithAnnotation(new Joined(cluster.Resource))
            .WithEnvironment(context => context.EnvironmentVariables["Wetware__Join"] = cluster.Resource.Addresses());
    }

    private static void AddRoutes(IResourceBuilder<DotnetProjectResource> copy, WetwareClusterOptions options)
    {
        if (options.ReadyPath is null)
        {
            return;
        }

        copy.WithHttpEndpoint().WithHttpHealthCheck(options.ReadyPath);
        if (options.DashboardPath is { } dashboard)
        {
            copy.WithUrlForEndpoint("http", _ => new() { Url = dashboard, DisplayText = "Wetware dashboard" });
        }
    }

    private static async Task AwaitCopiesAsync(WetwareClusterResource cluster, InitializeResourceEvent start, CancellationToken stop)
    {
        foreach (var copy in cluster.Copies)
        {
            await start
                .Notifications.WaitForResourceHealthyAsync(copy.Name, WaitBehavior.WaitOnResourceUnavailable, stop)
                .ConfigureAwait(false);
        }

        await start
            .Notifications.PublishUpdateAsync(cluster, static state => state with { State = KnownResourceStates.Running })
            .ConfigureAwait(false);
    }

    private sealed record Joined(WetwareClusterResource Cluster) : IResourceAnnotation;
}
