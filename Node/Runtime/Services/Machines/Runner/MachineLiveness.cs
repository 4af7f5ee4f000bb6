namespace Wetware.Host.Services.Machines.Runner;

/// <summary>How the thread of an application's state machine keeps up with its work. A greater value is worse.</summary>
internal enum MachineLiveness
{
    Current,

    /// <summary>Its oldest work has waited for long. New requests go to other replicas.</summary>
    Lagging,

    /// <summary>
    /// One call into the application's code takes long. New requests go to other replicas, and so do those that already wait here.
    /// </summary>
    Stalled,

    /// <summary>A call of the application's code has neither returned nor written snapshot data for a long time.</summary>
    Hung,
}
