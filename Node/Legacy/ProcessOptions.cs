namespace Wetware.Host;

/// <summary>
/// Keeps the qualified name <c>Wetware.Host.ProcessOptions.Default</c> compiling. The unqualified name <c>ProcessOptions</c> is a global
/// using alias of the real type.
/// </summary>
public static class ProcessOptions
{
    /// <inheritdoc cref="Services.Processes.ProcessOptions.Default"/>
    public static Services.Processes.ProcessOptions Default => Services.Processes.ProcessOptions.Default;
}
