using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Wetware.Client;
using Wetware.Protocol.Queues;

namespace Wetware.Fuzz.EndToEnd.Drills.QueueLives;

/// <summary>A running copy of an application, which is a client of the cluster.</summary>
internal sealed class Copy(IHost host, Role role, string[] subscribers) : IAsyncDisposable
{
    private static readonly HandlerOptions s_handling = new() { Concurrency = 4, RetryDelay = TimeSpan.FromMilliseconds(20) };

    public Role Role => role;

    /// <summary>The queues of the subscribers that it declares.</summary>
    public string[] Subscribers => subscribers;

    /// <summary>The subscribers that an application declares in the role <see cref="Role.Subscriber"/>.</summary>
    public static string[] SubscribersOf(string application) =>
        application == "shop" ? [$"{Oracle.Source}.mail", $"{Oracle.Source}.ship"] : [$"{Oracle.Source}.{application}"];

    public static async Task<Copy> StartAsync(string application, Role role, QueueOptions? options, string address, Oracle oracle)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(new() { ApplicationName = application });
        builder.Configuration["Wetware:Join:0"] = address;
        builder.Services.AddSingleton(oracle);
        var queue = builder.AddWetwareClient(static client => client with { Insecure = true }).AddQueue<int>(Oracle.Source, options);
        var subscribers = role == Role.Subscriber ? SubscribersOf(application) : [];
        Array.ForEach(subscribers, name => queue.AddSubscriber<Receiver>(name[(Oracle.Source.Length + 1)..], s_handling));
        if (role == Role.Handler)
        {
            queue.AddHandler<Receiver>(s_handling);
        }

        var host = builder.Build();
        await host.StartAsync();
        return new(host, role, subscribers);
    }

    /// <summary>Waits until it is ready, or else until it says with these words why it is not.</summary>
    public Task ExpectAsync(string? refusal) => Expect.PassesAsync(30, async () =>
        {
            var report = await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
            var text = string.Join("; ", report.Entries.Values.Select(static entry => entry.Description));
            Violation.Unless(
                refusal is null
                    ? report.Status != HealthStatus.Unhealthy
                    : report.Status == HealthStatus.Unhealthy && text.Contains(refusal, StringComparison.Ordinal),
                $"a {role} must be {(refusal is null ? "ready" : $"refused with '{refusal}'")}, but is {report.Status}: {text}"
            );
        });

    public async ValueTask DisposeAsync()
    {
        await host.StopAsync();
        await ((IAsyncDisposable)host).DisposeAsync();
    }

    /// <summary>Fails on negative numbers.</summary>
    private sealed class Receiver(Oracle oracle) : IMessageHandler<int>
    {
        public async ValueTask HandleAsync(QueueMessage<int> message, CancellationToken cancellationToken)
        {
            oracle.Receive(message.Message.QueueName.Split('#')[0], Math.Abs(message.Value));
            await Task.Delay(message.Value % 7 == 0 ? 30 : 1, CancellationToken.None);
            if (message.Value < 0)
            {
                throw new InvalidOperationException("the message is poison");
            }
        }
    }
}
