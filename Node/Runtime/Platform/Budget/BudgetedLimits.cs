using Wetware.Core;

namespace Wetware.Host.Platform.Budget;

/// <summary>Combines the fixed limits of services with their parts of a budget.</summary>
internal static class BudgetedLimits
{
    /// <summary>The same limit, lowered to a value if that is less.</summary>
    public static ExceededLimit AtMost(this ExceededLimit limit, long value) => limit with { Value = Math.Min(limit.Value, value) };
}
