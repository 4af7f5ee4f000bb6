using Wetware.Protocol.Health;

namespace Wetware.Host.Services.Machines.Runner;

/// <summary>Why a replica of an application's state machine applies no entries, or cannot save its state.</summary>
internal sealed record MachineFault(ConditionKind Kind, string Message);
