using Wetware.AspNetCore.Requests;

namespace Wetware.AspNetCore.Dashboard;

/// <summary>The first rows of a list.</summary>
/// <param name="Items">At most <see cref="HttpLimits.RowsMax"/>.</param>
/// <param name="More">Whether the list has further rows.</param>
internal sealed record Rows(IReadOnlyList<object> Items, bool More)
{
    public static Rows Of(IEnumerable<object> all, int count = HttpLimits.RowsMax)
    {
        var first = all.Take(count + 1).ToArray();
        return new Rows([.. first.Take(count)], first.Length > count);
    }
}
