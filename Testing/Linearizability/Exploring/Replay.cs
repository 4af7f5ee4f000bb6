using Wetware.Linearizability.Fuzzing;
using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability.Exploring;

/// <summary>All that is needed to repeat a run which has passed, in case the rest of the search shows it to be wrong.</summary>
internal sealed record Replay<TInput>(ConcurrentProgram<PlannedCall<TInput>> Program, Switch[] Switches, ulong Seed);
