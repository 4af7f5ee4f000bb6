namespace Wetware.Bench.Service.App;

/// <summary>The README's message. The load puts the timestamp of its request in <c>Item</c>.</summary>
internal sealed record Order(string Item);
