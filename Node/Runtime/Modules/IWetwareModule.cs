namespace Wetware.Host.Modules;

/// <summary>An optional part of a node: services for sessions, and work in the background. List it in <see cref="RuntimeOptions.Modules"/>.</summary>
public interface IWetwareModule
{
    /// <summary>
    /// Creates the module's state for one run of a node, before the node accepts connections. It is called again when a hosted node restarts.
    /// An exception fails the start.
    /// </summary>
    ModuleInstance Create(ModuleContext node);
}
