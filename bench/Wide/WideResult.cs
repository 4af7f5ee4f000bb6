using Wetware.Measuring.Loops;

namespace Wetware.Bench.Wide;

/// <summary>The items that a case has moved, with their time and costs, and the log entries that they have taken.</summary>
internal sealed record WideResult(Round Round, ulong Entries);
