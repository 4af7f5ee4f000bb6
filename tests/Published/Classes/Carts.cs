using Wetware.Linearizability;

internal static class Carts
{
    public static FuzzSummary Explore(Func<Cart> create) =>
        Linearizable.Of(create).Operation((Cart cart, string item) => cart.AddAsync(item)).Operation(cart => cart.Total()).Explore();
}
