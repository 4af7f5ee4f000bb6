using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Wetware.Client;
using Wetware.Core;

namespace Wetware.NativeApp;

/// <summary>Sends values that plain JSON would damage. Each must arrive whole, or be refused with the name of its member.</summary>
internal sealed class Values(DirectoryInfo folder, CancellationToken stop)
{
    public async Task CheckAsync()
    {
        await SendAsync(PrivateSetter.Of(7), static one => one.Amount, mayRefuse: "Amount");
        await SendAsync(new Money(7), static one => one.Amount, mayRefuse: "Amount");
        await SendAsync(new Basket("b") { Lines = { 3, 4 } }, static one => one.Lines.Sum(), mayRefuse: null);
        await SendAsync(View.Of(7), static one => one.Lines.Sum(), mayRefuse: "Lines");
        await SendAsync(new Stamped(), static one => one.Id, mayRefuse: "Id");
        await SendAsync(new KeptStamp(), static one => one.Id, mayRefuse: null);
        await SendAsync(new Notice(), static one => one.Channels.Count, mayRefuse: null);
        await SendAsync<Payment>(new Card(7, "visa"), static one => one, mayRefuse: "Card");
        await SendAsync<Payment>(new Unlisted(7, "iban"), static one => one.Amount, mayRefuse: "Unlisted");
        await SendAsync(new Refund(7), static one => one.Amount, mayRefuse: null);
        await SendAsync<Figure>(new Circle(7), static one => one, mayRefuse: "Circle");
    }

    private async Task SendAsync<T>(T value, Func<T, object> read, string? mayRefuse)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration["Wetware:DataFolder"] = Path.Combine(folder.FullName, value!.GetType().Name);
        builder.AddWetwareRuntime().UseJson(ValuesJson.Default).AddQueue<T>("values");
        using var host = builder.Build();
        await host.StartAsync(stop);
        var queue = host.Services.GetRequiredService<IMessageQueue<T>>();
        try
        {
            await queue.PublishAsync(value, cancellationToken: stop);
            var arrived = await queue.ConsumeAsync(cancellationToken: stop).Select(one => read(one.Value)).FirstAsync(stop);
            if (!arrived.Equals(read(value)))
            {
                throw new InvalidOperationException($"{typeof(T).Name}: {read(value)} has arrived as {arrived}");
            }

            Console.WriteLine($"whole: {value}");
        }
        catch (WetwareException refusal) when (mayRefuse is not null && refusal.Message.Contains(mayRefuse, StringComparison.Ordinal))
        {
            Console.WriteLine($"refused: {refusal.Message}");
        }

        await host.StopAsync(stop);
    }
}

internal sealed class PrivateSetter
{
    public int Amount { get; private set; }

    public static PrivateSetter Of(int amount) => new() { Amount = amount };
}

internal readonly struct Money(int amount)
{
    public int Amount { get; } = amount;
}

internal sealed record Basket(string Id)
{
    public List<int> Lines { get; } = [];
}

internal sealed class View
{
    private readonly List<int> _lines = [];

    public IReadOnlyList<int> Lines => _lines;

    public static View Of(int line) => new() { _lines = { line } };
}

internal sealed class Stamped
{
    public Guid Id { get; } = Guid.NewGuid();
}

internal sealed class KeptStamp
{
    [DynamicDependency(DynamicallyAccessedMemberTypes.All, typeof(KeptStamp))]
    public KeptStamp() => Id = Guid.NewGuid();

    public Guid Id { get; }
}

internal sealed class Notice
{
    public List<string> Channels { get; } = ["mail"];
}

internal record Payment(int Amount);

internal sealed record Card(int Amount, string Brand) : Payment(Amount);

internal sealed record Unlisted(int Amount, string Account) : Payment(Amount);

internal sealed record Refund(int Amount)
{
    public int Amount { get; init; } = -Amount;
}

internal abstract record Figure;

internal sealed record Circle(int Radius) : Figure;

[JsonSerializable(typeof(PrivateSetter))]
[JsonSerializable(typeof(Money))]
[JsonSerializable(typeof(Basket))]
[JsonSerializable(typeof(View))]
[JsonSerializable(typeof(Stamped))]
[JsonSerializable(typeof(KeptStamp))]
[JsonSerializable(typeof(Notice))]
[JsonSerializable(typeof(Payment))]
[JsonSerializable(typeof(Card))]
[JsonSerializable(typeof(Refund))]
[JsonSerializable(typeof(Figure))]
[JsonSerializable(typeof(Circle))]
internal sealed partial class ValuesJson : JsonSerializerContext;
