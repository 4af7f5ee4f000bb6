using Wetware.Linearizability;

internal static class Carts
{
    public static FuzzSummary Explore(Func<Cart> create) =>
        Linearizable.Of(create).Operation((Cart cart, string item) => cart.AddAsync(item)).Operation(cart => cart.Total()).Explore();

    /// <summary>Also fails if the set-up has left the search only a few runs.</summary>
    public static FuzzSummary ExploreAtLength(Func<Cart> create)
    {
        var summary = Explore(create);
        return summary.Runs >= 2_000 ? summary : throw new InvalidOperationException($"too few runs: {summary}");
    }
}
