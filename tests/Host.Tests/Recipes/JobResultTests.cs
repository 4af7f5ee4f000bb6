using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Wetware.Client;
using Wetware.Host.Tests.Declarations;
using static Wetware.Host.Tests.Declarations.Copies;

namespace Wetware.Host.Tests.Recipes;

public sealed record Report(Guid Id, string Title);

/// <summary>The guide's recipe for waiting for a job's result.</summary>
[Simulated]
[NeedsVirtualTime]
public sealed class JobResultTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_result_arrives_whether_its_job_ends_before_or_after_the_watch_begins(bool isLate)
    {
        await using var copies = new Copies();
        var host = await copies.StartReadyAsync(static wetware => wetware.AddQueue<Report>("reports").AddHandler<ReportWriter>());
        var reports = host.Services.GetRequiredService<IMessageQueue<Report>>();
        var keys = host.Services.GetRequiredService<IKeyClient>();
        var cancellationToken = Stop;
        var job = new Report(Guid.NewGuid(), "sales");
        if (isLate)
        {
            await reports.PublishAsync(job, default, Stop);
            await Task.Delay(TimeSpan.FromMinutes(1), Stop);
            await copies.Queues.PauseAsync("reports", Stop);
        }

        await reports.PublishAsync(job, default, cancellationToken);
        var result = await keys.WatchAsync($"results/{job.Id}", from: 0, cancellationToken)
            .FirstAsync(change => change.Kind == KeyChangeKind.Put, cancellationToken);

        Assert.Equal("SALES", Encoding.UTF8.GetString(result.Value.Span));
    }

    private sealed class ReportWriter(IQueueClient queues) : IMessageHandler<Report>
    {
        public async ValueTask HandleAsync(QueueMessage<Report> message, CancellationToken cancellationToken)
        {
            await Task.Delay(TimeSpan.FromSeconds(5), cancellationToken);
            var answer = Encoding.UTF8.GetBytes(message.Value.Title.ToUpperInvariant());
            var key = $"results/{message.Value.Id}";
            await queues.Transaction().Ack(message.Lease).Put(key, answer, TimeSpan.FromHours(1)).CommitAsync(cancellationToken);
        }
    }
}
