using Wetware.Protocol.Health;

namespace Wetware.Host.Services.Machines.Runner;

/// <summary>Why a replica of an application's state machine applies no entries, or cannot save its state.</summary>
internal sealed record MachineFault(ConditionKind Kind, string Message)
{
    /// <summary>Whether the application's code works, but its state has a value that Wetware cannot save whole.</summary>
    public bool IsOfValue { get; init; }
}
