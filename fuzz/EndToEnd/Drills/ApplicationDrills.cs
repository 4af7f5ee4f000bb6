using Microsoft.Extensions.Hosting;
using Wetware.Client;
using Wetware.Protocol.Health;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>Drills in which something that an application declares does not work, and the affected instance must report it.</summary>
internal static class ApplicationDrills
{
    private const string Jobs = "jobs";

    public static async Task ConsumerWithoutQueueAsync(Drill drill)
    {
        await drill.StartAsync(1);
        await DeployAsync(drill, static wetware => wetware.AddQueue<int>(Jobs).AddHandler<Handler>());
        await drill.SettleAsync();
        await drill.Session.Queues.DeleteAsync(Jobs);
        await drill.Nodes[0].ShowsAsync(ConditionKind.ConsumerFailing, seconds: 60);

        await drill.Session.Queues.OpenAsync(Jobs);
        await EndAsync(drill);
    }

    public static async Task CrashingSingletonAsync(Drill drill)
    {
        await drill.StartAsync(1);
        await DeployAsync(drill, static wetware => wetware.AddSingletonService<Crashing>("job"));
        await drill.Nodes[0].ShowsAsync(ConditionKind.SingletonFailing, seconds: 60);

        await DeployAsync(drill, static wetware => wetware.AddSingletonService<Working>("job"));
        await EndAsync(drill);
    }

    public static async Task WrongDeclarationAsync(Drill drill)
    {
        await drill.StartAsync(1);
        await drill.Session.Queues.OpenAsync(Jobs);
        await DeployAsync(drill, static wetware => wetware.AddQueue<int>(Jobs, new(Dedupe: true)));
        await drill.Nodes[0].ShowsAsync(ConditionKind.QueueNotAsDeclared, seconds: 60);

        await DeployAsync(drill, static wetware => wetware.AddQueue<int>(Jobs));
        await EndAsync(drill);
    }

    public static async Task ScheduleWithoutQueueAsync(Drill drill)
    {
        await drill.StartAsync(1);
        await drill.Session.Queues.OpenAsync(Jobs);
        await drill.Session.Recurring.SetAsync(
            new()
            {
                Name = "tick",
                Queue = Jobs,
                Interval = TimeSpan.FromSeconds(10),
            }
        );
        await drill.Session.Queues.DeleteAsync(Jobs);
        await drill.Nodes[0].ShowsAsync(ConditionKind.RecurringBlocked, seconds: 120);

        await drill.Session.Queues.OpenAsync(Jobs);
        await drill.SettleAsync(seconds: 60);

        // Remove the schedule, because the final check expects the cluster to become idle.
        await drill.Session.Recurring.RemoveAsync("tick");
    }

    public static async Task RenamedJobAsync(Drill drill)
    {
        await drill.StartAsync(1);
        await DeployAsync(drill, static wetware => wetware.AddQueue<int>(Jobs).AddRecurring("billing", "@yearly", 1));
        await drill.SettleAsync();
        await DeployAsync(drill, static wetware => wetware.AddQueue<int>(Jobs).AddRecurring("invoicing", "@yearly", 1));
        await drill.Nodes[0].ShowsAsync(ConditionKind.NoLongerDeclared, seconds: 90);
        Expect.That(await drill.Nodes[0].IsReadyAsync());
        await drill.Session.Recurring.RemoveAsync("billing");
        await EndAsync(drill);
    }

    private static Task DeployAsync(Drill drill, Action<WetwareBuilder>? application)
    {
        drill.Nodes[0].Application = application;
        return drill.Nodes[0].RestartAsync();
    }

    /// <summary>
    /// Checks that the node is healthy with its application. Then removes the application, so that the cluster can become idle.
    /// </summary>
    private static async Task EndAsync(Drill drill)
    {
        await drill.SettleAsync(seconds: 90);
        await DeployAsync(drill, null);
        await drill.SettleAsync();
    }

    private sealed class Handler : IMessageHandler<int>
    {
        public ValueTask HandleAsync(QueueMessage<int> message, CancellationToken cancellationToken) => default;
    }

    private sealed class Crashing : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.FromException(new IOException("the build has a bug"));
    }

    private sealed class Working : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.Delay(Timeout.Infinite, stoppingToken);
    }
}
