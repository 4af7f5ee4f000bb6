using Microsoft.Extensions.DependencyInjection;
using Wetware.Client;
using Wetware.Host.Tests.Declarations;
using static Wetware.Host.Tests.Declarations.Copies;

namespace Wetware.Host.Tests.Recipes;

public abstract record CartEvent;

public sealed record ItemAdded(string Item) : CartEvent;

public sealed record CartPaid(decimal Total) : CartEvent;

/// <summary>The guide's recipe for several message types on one queue.</summary>
[Simulated]
[NeedsVirtualTime]
public sealed class MessageTypesTests
{
    [Fact]
    public async Task Each_message_arrives_as_its_own_type_and_in_the_order_of_its_group()
    {
        await using var copies = new Copies { IsStrict = true };
        List<string> lines = [];
        var host = await copies.StartReadyAsync(wetware =>
        {
            wetware.Services.AddSingleton(lines);
            wetware.AddQueue<CartEvent>("carts").AddHandler<CartHandler>();
        });
        var carts = host.Services.GetRequiredService<IMessageQueue<CartEvent>>();
        await carts.PublishBatchAsync([new ItemAdded("tea"), new CartPaid(3)], default, new() { Group = "cart 1" }, Stop);

        await Task.Delay(1_000, Stop);
        Assert.Equal(["added tea", "paid 3"], lines);
    }

    private sealed class CartHandler(List<string> lines) : IMessageHandler<CartEvent>
    {
        public ValueTask HandleAsync(QueueMessage<CartEvent> message, CancellationToken cancellationToken) =>
            message.Value switch
            {
                ItemAdded added => RecordAsync($"added {added.Item}"),
                CartPaid paid => RecordAsync($"paid {paid.Total}"),
                _ => throw new NotSupportedException(message.Value.GetType().Name),
            };

        private ValueTask RecordAsync(string line)
        {
            lines.Add(line);
            return default;
        }
    }
}
