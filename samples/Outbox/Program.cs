using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Wetware.Client;
using Wetware.Samples.Outbox;
using Wetware.Wolverine;
using Wolverine;
using Wolverine.EntityFrameworkCore;
using Wolverine.Postgresql;

var builder = WebApplication.CreateBuilder(args);
var database = builder.Configuration.GetConnectionString("Shop") ?? throw new InvalidOperationException("set ConnectionStrings:Shop");
builder.AddWetwareRuntime();
builder.Services.AddDbContextWithWolverineIntegration<Shop>(shop => shop.UseNpgsql(database));
builder.UseWolverine(options =>
{
    options.PersistMessagesWithPostgresql(database, "wolverine");
    options.UseEntityFrameworkCoreTransactions();
    options.Policies.AutoApplyTransactions();
    options.PublishMessage<OrderPlaced>().ToWetwareQueue("orders").UseDurableOutbox();
    options.ListenToWetwareQueue("orders").UseDurableInbox();

    // In this mode, the application resumes Wolverine's outbox at once after a crash, but must be the only instance. Remove this line to
    // run several instances.
    options.Durability.Mode = DurabilityMode.Solo;
});

var app = builder.Build();
app.MapHealthChecks("/ready");
app.MapGet("/orders", (Shop shop) => shop.Orders.AsNoTracking().ToListAsync());
app.MapPost("/orders", async (string item, IDbContextOutbox<Shop> outbox) =>
{
    var order = new Order { Id = Guid.CreateVersion7(), Item = item };
    outbox.DbContext.Orders.Add(order);
    await outbox.PublishAsync(new OrderPlaced(order.Id));
    await outbox.SaveChangesAndFlushMessagesAsync();
    return Results.Ok(order.Id);
});

await using (var scope = app.Services.CreateAsyncScope())
{
    await scope.ServiceProvider.GetRequiredService<Shop>().Database.EnsureCreatedAsync();
}

await app.RunAsync();
