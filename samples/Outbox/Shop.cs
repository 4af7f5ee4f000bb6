using Microsoft.EntityFrameworkCore;

namespace Wetware.Samples.Outbox;

public sealed class Shop(DbContextOptions<Shop> options) : DbContext(options)
{
    public DbSet<Order> Orders => Set<Order>();
}

public sealed class Order
{
    public Guid Id { get; init; }

    public required string Item { get; init; }

    /// <summary>How often the order was shipped: 0 until its message is handled, and then exactly 1.</summary>
    public int Shipments { get; set; }
}
