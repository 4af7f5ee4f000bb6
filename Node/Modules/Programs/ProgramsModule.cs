using Wetware.Core;
using Wetware.Host.Services;
using Wetware.Host.Services.Processes;

namespace Wetware.Host.Modules;

/// <summary>
/// Runs WebAssembly programs, keeps their cluster-wide names, and keeps detached programs running: the services <c>processes</c>,
/// <c>names</c> and <c>detach</c>.
/// </summary>
public sealed class ProgramsModule : IWetwareModule
{
    /// <summary>The engines, and the limits for programs.</summary>
    public ProcessOptions Options { get; init; } = ProcessOptions.Default;

    /// <inheritdoc/>
    public ModuleInstance Create(ModuleContext node)
    {
        ArgumentNullException.ThrowIfNull(node);
        return Options.Reject() is { } reason ? throw new WetwareOptionsException(reason) : new NodePrograms(Options, node);
    }
}
