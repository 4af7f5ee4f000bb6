namespace Service;

/// <param name="Id">The caller chooses it, and can repeat a request with it.</param>
/// <param name="Item">What is sold.</param>
/// <param name="Quantity">How many.</param>
public sealed record Order(string Id, string Item, int Quantity);
