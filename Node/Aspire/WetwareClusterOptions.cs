using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Dotnet;

namespace Wetware.Aspire;

/// <summary>How the copies of a cluster run.</summary>
public sealed record WetwareClusterOptions
{
    /// <summary>
    /// The route of a copy's health check. Null for a project that serves no HTTP; a copy then counts as healthy once it has started.
    /// </summary>
    public string? ReadyPath { get; init; } = "/ready";

    /// <summary>The route at which the project maps Wetware's dashboard, for a link on each copy; null for no link.</summary>
    public string? DashboardPath { get; init; } = "/wetware/";

    /// <summary>The folder below which the copies keep their data between runs, relative to the AppHost's project.</summary>
    public string DataFolder { get; init; } = "wetware-data";

    /// <summary>Configures each copy, for example with a reference to a database.</summary>
    public Action<IResourceBuilder<DotnetProjectResource>>? ConfigureCopy { get; init; }
}
