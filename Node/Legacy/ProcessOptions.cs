namespace Wetware.Host;

/// <summary>
/// Keeps the qualified name <c>Wetware.Host.ProcessOptions.Default</c> compiling. The simple name is an alias of the real type.
/// </summary>
public static class ProcessOptions
{
    /// <inheritdoc cref="Services.Processes.ProcessOptions.Default"/>
    public static Services.Processes.ProcessOptions Default => Services.Processes.ProcessOptions.Default;
}
