using Wetware.Core;

namespace Wetware.Host.Platform.Budget;

/// <summary>Lowers the fixed limits of services to their shares of the node's memory budget.</summary>
internal static class BudgetedLimits
{
    /// <summary>The same limit, lowered to a value if that is less.</summary>
    public static ExceededLimit AtMost(this ExceededLimit limit, long value) => limit with { Value = Math.Min(limit.Value, value) };
}
