namespace Wetware.Samples.Orders;

/// <summary>An order. The caller chooses its id, so that it can repeat a request whose answer was lost.</summary>
internal sealed record Order(Guid Id, string Item, int Quantity, bool IsShipped = false);
